import { Resolver, resolve4, resolveNs } from 'node:dns/promises';
import { waitAWhile } from '@krillmanager/core';
import { runCommand } from '../run.ts';
import { systemClock } from '../system/clock.ts';

const hookMs = 120_000;
const visibleMs = 120_000;
const askEveryMs = 2000;

/**
 * Sets a TXT record while the work runs. The operator's program gets the same arguments as from the
 * "exec" provider of lego: `present` or `cleanup`, the name, the value.
 */
export async function withDnsRecord<T>(
  program: string,
  { name, value }: { readonly name: string; readonly value: string },
  work: () => Promise<T>,
): Promise<T> {
  const call = (action: string) =>
    runCommand([program, action, `${name}.`, value], { deadlineMs: hookMs });
  await call('present');
  try {
    await untilVisible(name, value);
    return await work();
  } finally {
    // A record that stays does no harm.
    await call('cleanup').catch(() => undefined);
  }
}

/**
 * Waits until the zone's own servers have the record. Other servers would remember that it is
 * missing. If this cannot be seen here, the certificate authority decides.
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
  await waitAWhile(isEverywhere, { clock: systemClock, withinMs: visibleMs, everyMs: askEveryMs });
}

/** The addresses of the name servers of the closest zone; empty if there is no answer. */
async function serversOf(name: string): Promise<readonly string[]> {
  const labels = name.split('.').slice(1);
  for (; labels.length > 1; labels.shift()) {
    const names = await resolveNs(labels.join('.')).catch(() => []);
    const found = await Promise.all(names.map((each) => resolve4(each).catch(() => [])));
    if (found.length > 0) return found.flat();
  }
  return [];
}
