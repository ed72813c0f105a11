/**
 * Orders the cluster's TLS certificate from an ACME server, and stores it on the shared volume for
 * all nodes. A pair is a certificate with its key. The open order and its key are on the volume,
 * too, so any node can resume an interrupted order.
 */

import type { AcmeFailure, Issued } from '@krillmanager/core';
import {
  chainExpiryMs,
  hourMs,
  type KeyPair,
  messageOf,
  onVolume,
  proxyEnvironment,
  readableToAll,
  rootOnly,
  Secret,
  UserError,
} from '@krillmanager/core';
import { publishCertificate } from '@krillmanager/plan';
import { newServerKey } from '../certificates/openssl-certificates.ts';
import { requireFit } from '../certificates/read-pair.ts';
import { thumbprintOf } from './account-key.ts';
import { type AcmeClient, acmeClient } from './acme-client.ts';
import { AcmeProblem } from './acme-problem.ts';
import {
  type AcmeContext,
  type AcmePorts,
  ownRenewal,
  readAcmeContext,
  readAcmeState,
  type ServedCertificate,
  writeAcmeState,
} from './acme-state.ts';
import { checkChallenges } from './challenge-check.ts';
import { certificateId } from './renewal-info.ts';
import { nextTry, renewalForIssuer, suggestedRenewal, usualRenewal } from './renewal-time.ts';

const askRenewalEveryMs = 6 * hourMs;
/** NGINX takes its new configuration within seconds of `init`. */
const graceMs = 600_000;

export interface OrderOptions {
  readonly log: (line: string) => void;
  /** How long the test challenges have failed. After 10 minutes, the ACME server is asked. */
  readonly waitedMs?: number;
}

/** Asks for the renewal window (ARI). It picks a random time in it only if the window has changed. */
export async function fetchRenewalSuggestion(
  acme: AcmeContext,
  served: ServedCertificate,
  ports: AcmePorts,
  planned: Pick<Issued, 'renewAtMs' | 'window'>,
) {
  // Without an answer, the renewal stays as it is.
  const request = served.id === null ? null : clientOf(acme, ports).renewal(served.id);
  const renewalInfo = await request?.catch(() => null);
  const nowMs = ports.clock.now();
  const askAgainMs = Math.max(renewalInfo?.askAgainMs ?? nowMs + askRenewalEveryMs, nowMs + 60_000);
  const window = renewalInfo && `${renewalInfo.startMs}-${renewalInfo.endMs}`;
  const wantedMs =
    renewalInfo && window !== planned.window
      ? suggestedRenewal(served, renewalInfo, Math.random())
      : planned.renewAtMs;
  const renewAtMs = Math.min(wantedMs, renewalForIssuer(served, planned.renewAtMs, nowMs));
  return { askAgainMs, renewAtMs, ...(window && { window }) };
}

const clientOf = (
  { tls, account, settings: { proxy } }: AcmeContext,
  { scratch, clock }: AcmePorts,
): AcmeClient =>
  acmeClient({
    directory: tls.directory,
    email: tls.email,
    key: account.key,
    authority: account.authority ?? null,
    proxy,
    sleep: (ms) => clock.sleep(ms),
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
      tls.eabKeyId === undefined || account.eabKey == null
        ? null
        : { keyId: tls.eabKeyId, hmacKey: account.eabKey },
    ...(scratch !== undefined && { scratch }),
  });

/** Orders a certificate, and lets the nodes present it. @throws UserError; the volume has the reason */
export async function orderCertificate(
  acme: AcmeContext,
  ports: AcmePorts,
  options: OrderOptions,
): Promise<void> {
  const challengeProblems =
    acme.tls.dnsHook === undefined ? await testChallenges(acme, options) : [];
  let isFetched = false;
  try {
    const pair = await fetchPair(acme, ports, options.log);
    isFetched = true;
    await requireFit(pair, acme.names);
    await installPair(pair, acme, ports);
  } catch (error) {
    const { order: openOrder } = await readAcmeState(ports.files);
    const failure = failureOf(error, challengeProblems, acme, ports.clock.now());
    // An unfinished order goes on at the next try, perhaps on another node.
    const { issued } = acme.state;
    const keptState = {
      ...(issued && { issued }),
      ...(openOrder && !isFetched && { order: openOrder }),
    };
    await writeAcmeState(ports, { ...keptState, failure });
    throw new UserError(describeFailure(failure), { hint: tryNow, cause: error });
  }
}

export const tryNow = 'remove the cause; "krillmanager renew" tries at once';

function failureOf(
  error: unknown,
  challengeProblems: readonly string[],
  { state, served, tls }: AcmeContext,
  nowMs: number,
): AcmeFailure {
  const times = (state.failure?.times ?? 0) + 1;
  const notBeforeMs = error instanceof AcmeProblem ? error.notBeforeMs : 0;
  const leftMs = served === null ? 0 : chainExpiryMs(served) - nowMs;
  const againMs = nextTry({ times, notBeforeMs }, nowMs, leftMs, Math.random());
  const because = [messageOf(error), ...challengeProblems].join('; ');
  return {
    because: `no certificate from ${new URL(tls.directory).host}: ${because}`,
    times,
    againMs,
  };
}

export const describeFailure = ({ because, againMs }: AcmeFailure): string =>
  `${because}. The next try is at ${new Date(againMs).toISOString()}`;

/**
 * Sends a test HTTP challenge to every node, so that a misconfigured one does not use up the ACME
 * server's rate limits. A node that is down does not delay the order: it may already be out of DNS
 * and the load balancer.
 * @returns the problems, which may explain a later refusal
 */
async function testChallenges(
  { settings, names, account }: AcmeContext,
  { waitedMs = 0, log }: OrderOptions,
): Promise<readonly string[]> {
  const { nodes, ports } = settings;
  log(`asking ${nodes.length === 1 ? 'this server' : 'all nodes'} for a test challenge`);
  const thumbprint = thumbprintOf(account.key);
  const results = await checkChallenges({ nodes, port: ports.http, names, thumbprint });
  const problems = [...results.wrong, ...results.silent];
  const wouldFail = results.silent.length === nodes.length || results.wrong.length > 0;
  // This check may be wrong: a firewall can close port 80 on the cluster's addresses only.
  if (wouldFail && waitedMs < graceMs) {
    throw new NotReady(`the ACME server is not asked yet: ${problems.join('; ')}`, {
      hint: 'see "krillmanager status"; the agents go on trying',
    });
  }
  return problems;
}

/** A node would fail the validation, so the ACME server was not asked. */
export class NotReady extends UserError {}

async function fetchPair(acme: AcmeContext, ports: AcmePorts, log: OrderOptions['log']) {
  const { tls, state, served } = acme;
  const names = acme.names.join(' ');
  const openOrder = state.order;
  const storedKey = await ports.files.read(onVolume.acmeNextKey);
  const canResumeOrder =
    openOrder?.names === names && openOrder.directory === tls.directory && storedKey !== null;
  const key = canResumeOrder ? new Secret(storedKey) : await newServerKey();
  if (!canResumeOrder) await ports.files.write(onVolume.acmeNextKey, key.reveal(), rootOnly);
  const certificate = await clientOf(acme, ports).obtain({
    names: acme.names,
    key,
    earlierOrderUrl: canResumeOrder ? openOrder.url : null,
    replaces: ownRenewal(acme) ? (served?.id ?? null) : null,
    onPlaced: (url) =>
      writeAcmeState(ports, { ...state, order: { url, directory: tls.directory, names } }),
    log,
  });
  return { certificate, key };
}

/** Saves the old pair as the previous one, publishes the new one, and schedules its renewal. */
async function installPair(pair: KeyPair, acme: AcmeContext, ports: AcmePorts): Promise<void> {
  const { files } = ports;
  // The operator may have chosen another mode meanwhile.
  if ((await readAcmeContext(ports))?.tls.directory !== acme.tls.directory) return;
  const oldCertificate = await files.read(onVolume.certificate);
  const oldKey = await files.read(onVolume.certificateKey);
  if (oldCertificate !== null && oldKey !== null) {
    await files.write(onVolume.previousKey, oldKey, rootOnly);
    await files.write(onVolume.previousCertificate, oldCertificate, readableToAll);
  }
  await publishCertificate(pair, ports);
  const facts = await ports.certificates.inspect(pair.certificate);
  const served = { id: certificateId(pair.certificate), ...facts };
  const renewAtMs = usualRenewal(served, Math.random());
  const suggestion = await fetchRenewalSuggestion(acme, served, ports, { renewAtMs });
  const { directory } = acme.tls;
  await writeAcmeState(ports, { issued: { directory, id: served.id, ...suggestion } });
  await files.remove(onVolume.acmeNextKey);
}
