/**
 * Krill may start on a node that has just booted. The RRDP session goes on only if the other nodes
 * rule out a revert (docs/adr/0035). A witness is a node that has seen Krill itself, and has run
 * without a break since.
 *
 * Invariant: the answers make this node no witness. Otherwise the nodes could be reverted one after
 * the other, and each would vouch for the next. Each question is asked anew, because an answer in the
 * table of the peers may be from before a revert.
 */
import {
  agentReports,
  allNodesWereDown,
  glusterdPort,
  hasClockJumped,
  type Ip,
  isUnverified,
  minuteMs,
  paths,
  readableToAll,
  type WitnessReport,
} from '@krillmanager/core';
import { hasSettings, type NodeView, settingsOf, type Task } from '@krillmanager/tasks';
import type { HealthTaskPorts } from '../task-ports.ts';
import { allowsRevert } from './krill-seen.ts';

const file = `${paths.heartbeats}/${agentReports.witnesses}`;
const hasBooted = 'has booted';
const hasLostVolume = 'was without the volume';
const hasFoundRevert = 'has found a reverted brick';

const describeRisk = (facts: readonly string[]): string =>
  `a revert cannot be ruled out: ${facts.join(', and ')}`;

/** Tells Krill's supervisor what the other nodes have seen, until this node sees Krill itself. */
export function askWitnesses(ports: HealthTaskPorts): Task {
  const { local, monotonicMs, state } = ports;
  return {
    name: 'witnesses',
    everyMs: 1000,
    timeoutMs: 15 * minuteMs,
    isNeeded: (view) => state.krillLastSeen.is !== 'seen' && hasSettings(view),
    run: async (view) => {
      const askedAtMs = monotonicMs();
      const report: WitnessReport = { askedAtMs, doubt: await findRevertRisk(ports, view) };
      await local.write(file, JSON.stringify(report), readableToAll);
    },
  };
}

async function findRevertRisk(ports: HealthTaskPorts, view: NodeView): Promise<string | null> {
  const doubt = await askPeers(ports, view);
  if (doubt !== null) return doubt;
  // Any node may be the one that finds a reverted brick. After this check with the other bricks, this node knows.
  const stamps = await ports.reverts.check();
  if (stamps?.hasSilentPeer) return describeRisk(['another brick does not answer']);
  if (ports.state.krillLastSeen.hasFoundRevert)
    return describeRisk([`this node ${hasFoundRevert}`]);
  return askPeers(ports, view);
}

async function askPeers(ports: HealthTaskPorts, view: NodeView): Promise<string | null> {
  const { nodes } = settingsOf(view);
  const peers = nodes.filter((ip) => !view.addresses.includes(ip));
  const ownReason = ports.state.krillLastSeen.is === 'lost' ? hasLostVolume : hasBooted;
  const peerReasons = await Promise.all(peers.map((ip) => whyNoWitness(ports, ip)));
  if ([ownReason, ...peerReasons].every((each) => each === hasBooted)) return allNodesWereDown;
  const facts = peers.flatMap((ip, index) =>
    peerReasons[index] ? [`${ip} ${peerReasons[index]}`] : [],
  );
  if (allowsRevert(1, nodes.length)) facts.push('the cluster has fewer than three nodes');
  return facts.length === 0 ? null : describeRisk([`this node ${ownReason}`, ...facts]);
}

/** Why this peer is no witness; null if it is one. */
async function whyNoWitness(
  { clock, network, peers }: HealthTaskPorts,
  ip: Ip,
): Promise<string | null> {
  const report = await peers.report(ip);
  // A starting agent answers only on its plain port. If that lasts, `node-unverified` reports it.
  if (report === null || isUnverified(report)) return 'does not answer';
  if (report.hasLostKrill) return hasLostVolume;
  if (report.hasSeenKrill === false) return hasBooted;
  if (report.hasFoundRevert) return hasFoundRevert;
  if (report.witnessClockMs === undefined) return 'has restarted its agent';
  if (hasClockJumped(report.witnessClockMs, clock.now()))
    return 'was paused, or disagrees about the time';
  return (await network.answers(ip, glusterdPort)) ? null : 'runs no glusterd';
}
