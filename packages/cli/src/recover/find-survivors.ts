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

/** A recovery that has begun, on this server's disk. Another run goes on with it after a crash. */
type BegunRecovery = RecordOf<typeof recoverySchema>;
const recoverySchema = recordOf(() => ({
  /** The nodes before the loss. */
  nodes: field.ips,
  epoch: field.number,
  /** The servers that the operator has confirmed as lost. */
  lost: field.ips.optional(),
}));

export interface Survivors extends BegunRecovery {
  readonly settings: ClusterSettings;
  readonly self: Ip;
  readonly living: readonly Ip[];
  readonly lost: readonly Ip[];
  /** The lost ones at whose addresses waiting slaves answer. */
  readonly reinstalled: readonly Ip[];
  readonly isBegun: boolean;
  /** An earlier run has asked about all servers that are lost now. */
  readonly isConfirmed: boolean;
}

type LocalPorts = Pick<Machine, 'local' | 'mount' | 'files' | 'addresses'>;
type Reaches = (ip: Ip, port: number) => Promise<boolean>;

/**
 * The nodes whose agents answer, and those that are lost.
 * @throws UserError if a lost one is up, unless it waits as a slave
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
  const recorded = await loadRecord(machine.local, file, recoverySchema);
  // The cluster may have gone on since, by commands on another server.
  const isCurrent =
    recorded !== null &&
    recorded.epoch >= cluster.epoch &&
    settings.nodes.every((ip) => recorded.nodes.includes(ip));
  const begun = isCurrent ? recorded : null;
  const { nodes, epoch } = begun ?? { nodes: settings.nodes, epoch: cluster.epoch + 1 };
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
  const isBegun = begun !== null;
  const isConfirmed = isBegun && lost.every((ip) => begun.lost?.includes(ip));
  return { nodes, epoch, settings, self, living, lost, reinstalled, isBegun, isConfirmed };
}

/** The settings without the lost servers. No server stays drained, because none can be spared now. */
export function survivingSettings({ settings, living }: Survivors): ClusterSettings {
  const { drained: _, ...others } = settings;
  const { arbiter, ...storage } = settings.storage;
  const stays = arbiter !== undefined && living.includes(arbiter);
  return {
    ...others,
    nodes: living,
    storage: { ...storage, ...(stays && { arbiter }) },
  };
}

/** Agent, glusterd, SSH: a server that is up answers at one of them, or refuses. */
const knockedPorts = [agentPort, 24_007, 22];

async function requireOff(lost: readonly Ip[], reaches: Reaches): Promise<void> {
  const up = await filterNodes(lost, async (ip) =>
    (await Promise.all(knockedPorts.map((port) => reaches(ip, port)))).includes(true),
  );
  if (up.length === 0) return;
  throw new UserError(`${up.join(', ')} is not lost: the server is up, but its agent is silent`, {
    hint: 'run "systemctl start krillmanager-agent" there, and check its clock and port 9654; if it was reinstalled, run "krillmanager --slave=1 init" there; to go on without that server, switch it off for good first',
  });
}

export const recordBegun = (local: Machine['local'], { nodes, epoch, lost }: BegunRecovery) =>
  local.write(file, JSON.stringify({ nodes, epoch, lost }), rootOnly);
