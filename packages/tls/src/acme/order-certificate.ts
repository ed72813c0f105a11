import type { AcmeFailure } from '@krillmanager/core';
import {
  hourMs,
  type KeyPair,
  messageOf,
  onVolume,
  proxyEnvironment,
  publishCertificate,
  readableToAll,
  rootOnly,
  Secret,
  UserError,
} from '@krillmanager/core';
import { newServerKey } from '../certificates/openssl-certificates.ts';
import { requireFit } from '../certificates/read-pair.ts';
import { thumbprintOf } from './account-key.ts';
import { type AcmeClient, acmeClient } from './acme-client.ts';
import { AcmeProblem } from './acme-problem.ts';
import {
  type AcmePorts,
  ownRenewal,
  readAcmeState,
  readSituation,
  type Served,
  type Situation,
  writeAcmeState,
} from './acme-state.ts';
import { checkChallenges } from './challenge-check.ts';
import { certificateId } from './renewal-info.ts';
import { nextTry, suggestedRenewal, usualRenewal } from './renewal-time.ts';

const askRenewalEveryMs = 6 * hourMs;
/** NGINX takes its new configuration within seconds of `init`. */
const graceMs = 600_000;

export interface OrderOptions {
  readonly say: (line: string) => void;
  /** How long the test challenges have failed. After 10 minutes, the authority is asked. */
  readonly waitedMs?: number;
}

/** Chooses a time in the suggested window once, and again only if the window has changed. */
export async function suggestion(now: Situation, served: Served, ports: AcmePorts, known?: string) {
  // Without an answer, the renewal stays as it is.
  const asked = served.id === null ? null : clientOf(now, ports).renewal(served.id);
  const found = await asked?.catch(() => null);
  const nowMs = ports.clock.now();
  const askAgainMs = Math.max(found?.askAgainMs ?? nowMs + askRenewalEveryMs, nowMs + 60_000);
  if (!found) return { askAgainMs };
  const window = `${found.startMs}-${found.endMs}`;
  const renewAtMs = suggestedRenewal(served, found, Math.random());
  return window === known ? { askAgainMs } : { askAgainMs, window, renewAtMs };
}

const clientOf = (
  { tls, account, settings: { proxy } }: Situation,
  { scratch }: AcmePorts,
): AcmeClient =>
  acmeClient({
    directory: tls.directory,
    email: tls.email,
    key: account.key,
    authority: account.authority,
    proxy,
    dnsHook:
      tls.dnsHook === undefined
        ? null
        : {
            program: tls.dnsHook,
            waitSeconds: tls.dnsWaitSeconds,
            followsCname: tls.dnsFollowCname === true,
            environment: proxyEnvironment(proxy),
          },
    binding:
      tls.eabKeyId === undefined || account.eabKey === null
        ? null
        : { keyId: tls.eabKeyId, hmacKey: account.eabKey },
    ...(scratch !== undefined && { scratch }),
  });

/** Orders a certificate, and lets the nodes present it. @throws UserError; the volume has the reason */
export async function orderCertificate(
  now: Situation,
  ports: AcmePorts,
  options: OrderOptions,
): Promise<void> {
  const faulty = now.tls.dnsHook === undefined ? await requireAnswers(now, options) : [];
  let isFetched = false;
  try {
    const pair = await fetchPair(now, ports, options.say);
    isFetched = true;
    await requireFit(pair, now.names);
    await replace(pair, now, ports);
  } catch (error) {
    const { order: left } = await readAcmeState(ports.files);
    const failure = failureOf(error, faulty, now, ports.clock.now());
    // An unfinished order goes on at the next try, perhaps on another node.
    const { issued } = now.state;
    const kept = { ...(issued && { issued }), ...(left && !isFetched && { order: left }) };
    await writeAcmeState(ports, { ...kept, failure });
    throw new UserError(describeFailure(failure), { hint: tryNow, cause: error });
  }
}

export const tryNow = 'remove the cause; "krillmanager renew" tries at once';

function failureOf(
  error: unknown,
  faulty: readonly string[],
  { state, served, tls }: Situation,
  nowMs: number,
): AcmeFailure {
  const times = (state.failure?.times ?? 0) + 1;
  const notBeforeMs = error instanceof AcmeProblem ? error.notBeforeMs : 0;
  const leftMs = served === null ? 0 : served.notAfterMs - nowMs;
  const againMs = nextTry({ times, notBeforeMs }, nowMs, leftMs, Math.random());
  const because = [messageOf(error), ...faulty].join('; ');
  return {
    because: `no certificate from ${new URL(tls.directory).host}: ${because}`,
    times,
    againMs,
  };
}

export const describeFailure = ({ because, againMs }: AcmeFailure): string =>
  `${because}. The next try is at ${new Date(againMs).toISOString()}`;

/**
 * Names a node that would fail the validation before the authority's limits are used up. A node that
 * is down does not delay the others, because it may be out of the DNS and the balancer already.
 * @returns what may be why the authority refuses
 */
async function requireAnswers(
  { settings, names, account }: Situation,
  { waitedMs = 0, say }: OrderOptions,
): Promise<readonly string[]> {
  const { nodes, ports } = settings;
  say(`asking ${nodes.length === 1 ? 'this server' : 'all nodes'} for a test challenge`);
  const thumbprint = thumbprintOf(account.key);
  const found = await checkChallenges({ nodes, port: ports.http, names, thumbprint });
  const all = [...found.wrong, ...found.silent];
  const wouldFail = found.silent.length === nodes.length || found.wrong.length > 0;
  // This check may be wrong: a firewall can close port 80 on the cluster's addresses only.
  if (wouldFail && waitedMs < graceMs) {
    throw new NotReady(`the ACME server is not asked yet: ${all.join('; ')}`, {
      hint: 'see "krillmanager status"; the agents go on trying',
    });
  }
  return all;
}

/** A node would fail the validation, so the authority was not asked. */
export class NotReady extends UserError {}

async function fetchPair(now: Situation, ports: AcmePorts, say: OrderOptions['say']) {
  const { tls, state, served } = now;
  const names = now.names.join(' ');
  const known = state.order;
  const keptKey = await ports.files.read(onVolume.acmeNextKey);
  const isSame = known?.names === names && known.directory === tls.directory && keptKey !== null;
  const key = isSame ? new Secret(keptKey) : await newServerKey();
  if (!isSame) await ports.files.write(onVolume.acmeNextKey, key.reveal(), rootOnly);
  const certificate = await clientOf(now, ports).obtain({
    names: now.names,
    key,
    earlier: isSame ? known.url : null,
    replaces: ownRenewal(now) ? (served?.id ?? null) : null,
    placed: (url) =>
      writeAcmeState(ports, { ...state, order: { url, directory: tls.directory, names } }),
    say,
  });
  return { certificate, key };
}

/** Keeps the old pair. All nodes take the new one from the volume. */
async function replace(pair: KeyPair, now: Situation, ports: AcmePorts): Promise<void> {
  const { files } = ports;
  // The operator may have chosen another mode meanwhile.
  if ((await readSituation(ports))?.tls.directory !== now.tls.directory) return;
  const old = await files.read(onVolume.certificate);
  const oldKey = await files.read(onVolume.certificateKey);
  if (old !== null && oldKey !== null) {
    await files.write(onVolume.previousKey, oldKey, rootOnly);
    await files.write(onVolume.previousCertificate, old, readableToAll);
  }
  await publishCertificate(pair, ports);
  const facts = await ports.certificates.inspect(pair.certificate);
  const served = { id: certificateId(pair.certificate), ...facts };
  const usual = usualRenewal(served, Math.random());
  const suggested = await suggestion(now, served, ports);
  const { directory } = now.tls;
  await writeAcmeState(ports, {
    issued: { directory, id: served.id, renewAtMs: usual, ...suggested },
  });
  await files.remove(onVolume.acmeNextKey);
}
