/**
 * Delivers a trust list to the nodes: the TLS certificates that GlusterFS accepts, by node. Each
 * agent reports in its facts the serial of the list that it has.
 *
 * Invariant: the highest serial wins, so `distributeTrust` always raises it.
 */

import {
  agentUnit,
  answersOf,
  type Ip,
  type NodeFacts,
  newerTrust,
  onVolume,
  readRecord,
  rootOnly,
  type StorageTlsFacts,
  type StorageTrust,
  timeoutsMs,
  trustSchema,
  trustText,
  until,
} from '@krillmanager/core';
import { fetchEnrolmentFacts } from '../observe/enrolment-facts.ts';
import type { StepContext } from './step.ts';

export async function readCurrentTrust({ ports }: StepContext): Promise<StorageTrust | null> {
  const trustOnVolume = (await isVolumeAvailable(ports))
    ? await readRecord(ports.files, onVolume.storageTrust, trustSchema)
    : null;
  return newerTrust(await ports.storageTls.trust(), trustOnVolume);
}

const isVolumeAvailable = async ({ mount }: StepContext['ports']): Promise<boolean> =>
  (await mount.state()).answering;

/**
 * Distributes a new trust list, and waits until the nodes have it. Members read it from the volume.
 * New servers cannot mount that yet, so the list is sent to their agents.
 */
export async function distributeTrust(
  content: Pick<StorageTrust, 'certificates' | 'renewal'>,
  awaitedNodes: readonly Ip[],
  context: StepContext,
): Promise<void> {
  const { ports } = context;
  // The serial is at least the current time. So it also exceeds that of a list which an interrupted
  // run has stored only on another server.
  const serial = Math.max(((await readCurrentTrust(context))?.serial ?? 0) + 1, ports.clock.now());
  const trust: StorageTrust = { ...content, serial, tls: true };
  if (await isVolumeAvailable(ports)) {
    await ports.files.write(onVolume.storageTrust, JSON.stringify(trust), rootOnly);
  }
  await ports.storageTls.adopt(trust);
  const deliver = async (ip: Ip): Promise<NodeFacts | null> => {
    const facts = await fetchEnrolmentFacts(ports.agents, ip);
    const isNewServer = facts?.cluster === null;
    return isNewServer ? sendTrust(ip, trust, context) : facts;
  };
  await awaitTlsState(awaitedNodes, context, {
    what: 'to take the list of keys',
    poll: deliver,
    isDone: (tls) => tls.serial === serial,
  });
}

/**
 * Sends the list to a new server's agent. The seal is an HMAC with the optional join secret.
 * @returns the facts in its reply, which cannot be authenticated yet, or null if there are none
 */
async function sendTrust(
  ip: Ip,
  trust: StorageTrust,
  { ports, desired: { joinSecret } }: StepContext,
) {
  const seal = joinSecret && ports.seal(joinSecret, trustText(trust));
  return (await ports.agents.offerTrust(ip, { trust, ...(seal && { seal }) }))?.unverified ?? null;
}

export async function turnTlsOff(nodes: readonly Ip[], context: StepContext): Promise<void> {
  const { self } = context.desired;
  if (nodes.includes(self)) await context.ports.storageTls.turn(false);
  const otherNodes = nodes.filter((ip) => ip !== self);
  await awaitTlsState(otherNodes, context, {
    what: 'to work without TLS',
    poll: (ip) => requestTlsOff(ip, context),
    isDone: ({ isOn }) => !isOn,
  });
}

/**
 * Asks a new server to turn TLS off, by sending it a trust list with `tls: false`. Its agent
 * ignores a list that lacks its own certificate, so that is fetched first.
 */
async function requestTlsOff(ip: Ip, context: StepContext): Promise<NodeFacts | null> {
  const { ports, desired } = context;
  const certificate = (await fetchEnrolmentFacts(ports.agents, ip))?.storageTls?.certificate;
  if (certificate == null) return null;
  const certificates = { [desired.self]: [], [ip]: [certificate] };
  return sendTrust(ip, { serial: 0, tls: false, certificates }, context);
}

interface TlsWait {
  readonly what: string;
  readonly poll: (ip: Ip) => Promise<NodeFacts | null>;
  readonly isDone: (tls: StorageTlsFacts) => boolean;
  readonly timeoutMs?: number;
}

/** Polls each node until its TLS state `isDone`. An error in a poll is only shown as progress. */
export async function awaitTlsState(
  nodes: readonly Ip[],
  { ports: { clock }, progress }: StepContext,
  { what, poll, isDone, timeoutMs = timeoutsMs.trust }: TlsWait,
): Promise<void> {
  let pendingNodes = nodes;
  const areDone = async (): Promise<boolean> => {
    const factsByNode = await answersOf(pendingNodes, poll);
    pendingNodes = pendingNodes.filter((ip) => {
      const { gluster, storageTls } = factsByNode.get(ip) ?? {};
      const isGlusterdUp = Boolean(gluster);
      const hasFinished = isGlusterdUp && storageTls && isDone(storageTls);
      return !hasFinished;
    });
    // `until` passes this message to `failing`, and polls again.
    if (pendingNodes.length > 0) throw new Error(`waiting for ${pendingNodes.join(', ')}`);
    return true;
  };
  await until(areDone, {
    clock,
    timeoutMs,
    what: `all servers ${what}`,
    hint: `see "journalctl -u ${agentUnit}" there. A new server obeys the first master that has asked, until "krillmanager --slave=1 init" is run there again. If a majority of the bricks have moved while a node was down, remove it and add it again`,
    failing: progress,
  });
}
