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
  until,
} from '@krillmanager/core';
import type { StepContext } from './handler.ts';
import { sendEnrolment } from './send-enrolment.ts';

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
  await awaitTlsState(awaitedNodes, context, {
    what: 'to take the list of keys',
    poll: (ip) => sendEnrolment(ip, context, { trust }),
    isDone: (tls) => tls.serial === serial,
  });
}

const withoutTls: StorageTrust = { serial: 0, tls: false, certificates: {} };

export async function turnTlsOff(nodes: readonly Ip[], context: StepContext): Promise<void> {
  const { self } = context.desired;
  if (nodes.includes(self)) await context.ports.storageTls.turn(false);
  const otherNodes = nodes.filter((ip) => ip !== self);
  await awaitTlsState(otherNodes, context, {
    what: 'to work without TLS',
    poll: (ip) => sendEnrolment(ip, context, { trust: withoutTls }),
    isDone: ({ isOn }) => !isOn,
  });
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
    hint: `see "journalctl -u ${agentUnit}" there. If a majority of the bricks have moved while a node was down, remove it and add it again`,
    failing: progress,
  });
}
