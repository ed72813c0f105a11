import dns, { Resolver } from 'node:dns/promises';
import { agentUnit, UserError, waitAWhile } from '@krillmanager/core';
import { errorCode, runCommand, systemClock, unitEnvironment } from '@krillmanager/host';

const hookTimeoutMs = 120_000;
const dnsWaitMs = 120_000;
const askEveryMs = 2000;

export interface DnsHook {
  readonly program: string;
  /** A fixed wait instead of the questions to the zone's servers. */
  readonly waitSeconds?: number | undefined;
  readonly followsCname: boolean;
  /** Variables beside those of the agent. */
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Sets a TXT record while the work runs. The operator's program gets the same arguments as from the
 * "exec" provider of lego: `present` or `cleanup`, the name, the value.
 */
export async function withDnsRecord<T>(
  { program, waitSeconds, followsCname, environment: hookEnvironment }: DnsHook,
  { name: challengeName, value }: { readonly name: string; readonly value: string },
  work: () => Promise<T>,
): Promise<T> {
  const name = followsCname ? await followCnames(challengeName) : challengeName;
  // Use the agent's environment even in `init`: a hook that needs the operator's shell would fail at the renewal.
  const environment = { ...(await unitEnvironment(agentUnit)), ...hookEnvironment };
  const options = { timeoutMs: hookTimeoutMs, environment, isolated: true };
  const call = (action: string) => runCommand([program, action, `${name}.`, value], options);
  await call('present');
  try {
    if (waitSeconds === undefined) await untilVisible(name, value);
    else await systemClock.sleep(waitSeconds * 1000);
    return await work();
  } finally {
    // A record that stays does no harm.
    await call('cleanup').catch(() => undefined);
  }
}

const maxCnames = 20;

/** @throws UserError if the DNS does not answer, because the record would be set in a wrong zone */
async function followCnames(first: string): Promise<string> {
  let name = first;
  for (let followed = 0; followed < maxCnames; followed += 1) {
    const [next] = await dns.resolveCname(name).catch((cause: unknown) => {
      if (['ENODATA', 'ENOTFOUND'].includes(errorCode(cause) ?? '')) return [];
      throw new UserError(`the DNS does not say whether ${name} is a CNAME: ${errorCode(cause)}`);
    });
    if (next === undefined) return name;
    name = next;
  }
  throw new UserError(`the CNAMEs of ${first} form a loop`);
}

/**
 * Waits until the zone's own servers have the record. Other servers would remember that it is missing.
 * If this cannot be seen here, the ACME server decides.
 */
async function untilVisible(name: string, value: string): Promise<void> {
  const servers = await serversOf(name);
  const isVisible = async (server: string): Promise<boolean> => {
    const resolver = new Resolver({ timeout: askEveryMs, tries: 1 });
    resolver.setServers([server]);
    const records = await resolver.resolveTxt(name).catch(() => []);
    return records.some((record) => record.join('') === value);
  };
  const isEverywhere = async () => (await Promise.all(servers.map(isVisible))).every(Boolean);
  await waitAWhile(isEverywhere, {
    clock: systemClock,
    timeoutMs: dnsWaitMs,
    everyMs: askEveryMs,
  });
}

/** The addresses of the name servers of the closest zone; empty if there is no answer. */
async function serversOf(name: string): Promise<readonly string[]> {
  // Skip the label "_acme-challenge". The target of a CNAME keeps all labels, because it may be a zone of its own.
  const labels = name.split('.').slice(Number(name.startsWith('_acme-challenge.')));
  for (; labels.length > 1; labels.shift()) {
    const names = await dns.resolveNs(labels.join('.')).catch(() => []);
    const addresses = await Promise.all(names.map(addressesOf));
    if (addresses.length > 0) return addresses.flat();
  }
  return [];
}

/** IPv4 comes first, because this server may have no route for IPv6. */
const addressesOf = (name: string): Promise<readonly string[]> =>
  dns
    .resolve4(name)
    .catch(() => dns.resolve6(name))
    .catch(() => []);
