import {
  checkSpare,
  describeDistance,
  type Fault,
  type IpFamily,
  managersFor,
  observeSpare,
  type Spare,
} from '@krillmanager/core';
import type { ContextOf } from '@krillmanager/host';
import type { Parts } from './agent-parts.ts';
import { httpAgents } from './http/agents-client.ts';
import type { Machine } from './machine.ts';
import type { Tick } from './node/loop.ts';
import { statusNow } from './node/status-now.ts';
import { ownAddress } from './node/view.ts';
import type { InstalledRelease } from './release/installed-release.ts';
import { describeReturn } from './release/release-keeper.ts';

/** What the agent knows between two looks. */
export interface Known {
  /** The last successful look. */
  tick: Tick | null;
  /** Why the last look failed; null if it succeeded. */
  blind: Fault | null;
  doing: string;
  recruitedOver: IpFamily | null;
}

/** Whether this server can be spared; null if it is in no cluster. */
export async function spareNow({ pool }: Machine, tick: Tick | null): Promise<Spare | null> {
  const { settings = null } = tick?.view.memory ?? {};
  const self = ownAddress(settings?.nodes ?? [], tick?.view.addresses ?? []);
  if (settings === null || self === null) return null;
  const { nodes } = settings;
  const cluster = { nodes, settings, managers: managersFor(settings, nodes.length) };
  return checkSpare(self, await observeSpare({ pool, agents: httpAgents() }, cluster));
}

/** The status of this node; null before the agent's first look. */
export async function agentStatus(
  { tick, blind, doing }: Known,
  parts: Parts,
  contextOf: ContextOf,
  { release }: InstalledRelease,
  machine: Machine,
) {
  if (tick === null) return null;
  const { storage, peers, rsync, certificates, servedCertificate, backups } = parts;
  const { installation } = parts.releases;
  const others = Object.values(parts).flatMap(({ faults }): readonly Fault[] => faults);
  const status = await statusNow(machine, {
    release,
    tick,
    doing,
    contextOf,
    explainHold: parts.hold.explain,
    storage: storage.health,
    copyCount: storage.copyCount,
    swarmDrained: parts.link.swarmDrained(),
    faults: blind === null ? others : [blind, ...others],
    notes: [
      storage.note,
      parts.comparison.note,
      parts.audit.note,
      parts.hold.note,
      rsync.note,
      servedCertificate.note,
      backups.note,
      parts.accounts.note,
      ...parts.settings.notes,
      parts.krillMemory.note,
      describeDistance(parts.link.roundTrips()),
      describeReturn(installation),
    ].filter((note) => note !== null),
    foreign: peers.foreign !== null,
    renewAtMs: parts.publicCertificate.renewAtMs,
  });
  const { source } = certificates;
  const { last, lastFile, copied } = backups;
  return {
    ...status,
    audit: parts.audit.record?.summary ?? null,
    ...(last !== undefined && { lastBackup: last }),
    ...(lastFile !== undefined && { lastBackupFile: lastFile }),
    ...(installation !== null && { installation }),
    ...(copied !== undefined && { lastCopiedBackup: copied }),
    ...(source !== null && { certificateSource: source }),
  };
}
