// Finds which nodes survive for `recover`, and which are lost. A run records its choice on this
// server's disk, so that the next run continues an interrupted recovery with the same nodes and epoch.
//
// Invariant: a node counts as lost only if its server is off, or waits as a freshly installed slave.
import {
  type Agents,
  agentPort,
  answersOf,
  type ClusterSettings,
  field,
  filterNodes,
  type Ip,
  loadRecord,
  notAMember,
  paths,
  type RecordOf,
  recordOf,
  rootOnly,
  UserError,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { isWaitingSlave } from '@krillmanager/plan';
import { currentSettings } from '../configuration/current-settings.ts';
import { ownAddressIn } from '../init/parse-options.ts';

const file = paths.recovery;

/** The record of a recovery that has begun. */
type RecoveryRecord = RecordOf<typeof recoverySchema>;
const recoverySchema = recordOf(() => ({
  /** The nodes before the loss. */
  nodes: field.ips,
  epoch: field.number,
  /** The servers that the operator has confirmed as lost. */
  lost: field.ips.optional(),
}));

export interface Survivors extends Omit<RecoveryRecord, 'lost'> {
  readonly settings: ClusterSettings;
  readonly self: Ip;
  /** The nodes whose agents answer, with this one. */
  readonly living: readonly Ip[];
  /** The nodes whose agents do not answer now. */
  readonly lost: readonly Ip[];
  /** The lost nodes at whose addresses a freshly installed slave answers. */
  readonly reinstalled: readonly Ip[];
  /** This run continues an interrupted one. */
  readonly isResumed: boolean;
  /** An earlier run has asked about all servers that are lost now. */
  readonly isConfirmed: boolean;
}

type LocalPorts = Pick<Machine, 'local' | 'mount' | 'files' | 'addresses'>;
type Reaches = (ip: Ip, port: number) => Promise<boolean>;

/**
 * The nodes whose agents answer, and those that are lost.
 * @throws UserError if the server of a lost node is up, unless it waits as a slave
 */
export async function findSurvivors(
  machine: LocalPorts,
  { facts, plainFacts }: Pick<Agents, 'facts' | 'plainFacts'>,
  reaches: Reaches,
): Promise<Survivors> {
  const { cluster } = await localStore(machine.local).load();
  const { settings } = await currentSettings(machine);
  if (cluster === null || settings === null)
    throw notAMember('run the command on a server of the cluster that has a brick');
  const storedRecord = await loadRecord(machine.local, file, recoverySchema);
  // The cluster may have gone on since, by commands on another server.
  const isCurrent =
    storedRecord !== null &&
    storedRecord.epoch >= cluster.epoch &&
    settings.nodes.every((ip) => storedRecord.nodes.includes(ip));
  const interruptedRecovery = isCurrent ? storedRecord : null;
  const { nodes, epoch } = interruptedRecovery ?? {
    nodes: settings.nodes,
    epoch: cluster.epoch + 1,
  };
  const self = ownAddressIn(nodes, machine.addresses());
  const lost = await filterNodes(nodes, async (ip) => ip !== self && (await facts(ip)) === null);
  const claims = await answersOf(lost, plainFacts);
  const reinstalled = [...claims].flatMap(([ip, { unverified }]) =>
    isWaitingSlave(unverified) ? [ip] : [],
  );
  await requireOff(
    lost.filter((ip) => !reinstalled.includes(ip)),
    reaches,
  );
  const living = nodes.filter((ip) => !lost.includes(ip));
  const isResumed = interruptedRecovery !== null;
  const confirmedLosses = interruptedRecovery?.lost ?? [];
  const isConfirmed = isResumed && lost.every((ip) => confirmedLosses.includes(ip));
  return { nodes, epoch, settings, self, living, lost, reinstalled, isResumed, isConfirmed };
}

/** The settings without the lost servers. No server stays drained, because none can be spared now. */
export function survivingSettings({ settings, living }: Survivors): ClusterSettings {
  const { drained: _, ...others } = settings;
  const { arbiter, ...storage } = settings.storage;
  const keepsArbiter = arbiter !== undefined && living.includes(arbiter);
  return {
    ...others,
    nodes: living,
    storage: { ...storage, ...(keepsArbiter && { arbiter }) },
  };
}

/** Agent, glusterd, SSH: a server that is up answers at one of them, or refuses. */
const probedPorts = [agentPort, 24_007, 22];

async function requireOff(lost: readonly Ip[], reaches: Reaches): Promise<void> {
  const liveServers = await filterNodes(lost, async (ip) =>
    (await Promise.all(probedPorts.map((port) => reaches(ip, port)))).includes(true),
  );
  if (liveServers.length === 0) return;
  throw new UserError(
    `${liveServers.join(', ')} is not lost: the server is up, but its agent is silent`,
    {
      hint: 'run "systemctl start krillmanager-agent" there, and check its clock and port 9654; if it was reinstalled, run "krillmanager --slave=1 init" there; to go on without that server, switch it off for good first',
    },
  );
}

export const recordRecovery = (local: Machine['local'], { nodes, epoch, lost }: RecoveryRecord) =>
  local.write(file, JSON.stringify({ nodes, epoch, lost }), rootOnly);
