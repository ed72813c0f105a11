// Repairs a child CA after a bug of Krill 0.16, which keeps the suspended certificate of a child that it unsuspends.
// At the parent's next key rollover or loss of resources, the child's valid certificate is then withdrawn ("lost").
import { rm } from 'node:fs/promises';
import {
  containsResources,
  dayMs,
  field,
  messageOf,
  type RecordOf,
  recordOf,
  resourcesText,
} from '@krillmanager/core';
import { writeDurably } from '@krillmanager/host';
import type { StaleSuspension } from '@krillmanager/krill-data';
import { actionsOf } from '../actions.ts';
import { readVolumeRecord } from '../records.ts';
import type { Supervision } from '../supervision.ts';

export type Repairer = Pick<Supervision, 'paths' | 'api' | 'log'>;

/** A repair is two calls, and the child has no certificate between them. So the repair is recorded first. */
type Repair = RecordOf<typeof repairSchema>;
const repairSchema = recordOf(() => ({
  ca: field.text,
  child: field.text,
  /** Null if the child is suspended and unsuspended. Otherwise it is removed and imported. */
  exported: field
    .object({
      name: field.text,
      resources: field.object({ asn: field.text, ipv4: field.text, ipv6: field.text }),
    })
    .nullable(),
}));

/** Why Krill's API allows no repair. */
export interface RepairObstacle {
  readonly why: string;
  readonly todo: string;
}

const rollKey = 'let the child do a key rollover';

/**
 * If the certificate is lost, this suspends and unsuspends the child, which brings it back. Otherwise it removes the
 * child, so that Krill forgets the suspended certificate, and imports it, which certifies the same key again.
 * @returns null if nothing is in the way
 */
export async function repairChild(
  krill: Repairer,
  ca: string,
  stale: StaleSuspension,
  signal: AbortSignal,
): Promise<RepairObstacle | null> {
  const { api, paths } = krill;
  const { child, isLost } = stale;
  const obstacle = await (isLost ? checkUnsuspend : checkImport)(krill, ca, stale);
  if (obstacle !== null) return obstacle;
  const actions = actionsOf(krill);
  if (!actions.permits('child-repair'))
    return { why: 'automatic actions are paused', todo: 'run "krillmanager resume"' };
  // This repair must not overwrite the record of one that has failed.
  await resumeRepair(krill);
  // The operator may have suspended the child just now.
  if ((await api.child(ca, child)).state !== 'active') return null;
  const repair = { ca, child, exported: isLost ? null : await api.exportChild(ca, child) };
  await writeDurably(paths.childRepair, JSON.stringify(repair), { mode: 0o600, signal });
  try {
    await (isLost ? api.suspendChild(ca, child, true) : api.removeChild(ca, child));
  } catch (error) {
    // The operator has removed the child just now, so it must not come back.
    if (messageOf(error).includes('ca-child-unknown')) await rm(paths.childRepair);
    throw error;
  }
  await secondCall(krill, repair);
  await rm(paths.childRepair);
  const outcome = isLost ? 'has its lost certificate back' : 'is imported anew';
  actions.record(
    'child-repair',
    `child ${child} of CA ${ca} ${outcome}, because it was suspended once`,
  );
  return null;
}

const secondCall = ({ api }: Repairer, { ca, child, exported }: Repair) =>
  exported === null ? api.suspendChild(ca, child, false) : api.importChild(ca, exported);

/** Finishes a repair that a crash or an error has interrupted. @throws Error that names the child */
export async function resumeRepair(krill: Repairer): Promise<void> {
  const { api, paths, log } = krill;
  const repair = await readVolumeRecord(paths.childRepair, repairSchema);
  if (repair === null) return;
  const { ca, child, exported } = repair;
  try {
    const info = (await api.cas()).includes(ca) ? await api.ca(ca) : null;
    // The second call is due if the child exists (to unsuspend it), or is missing (to import it).
    if (info?.children.includes(child) === (exported === null)) {
      // Krill would store each refusal in the CA's history.
      if (exported && !containsResources(info.resources, exported.resources))
        throw new Error(`the CA does not hold all of ${resourcesText(exported.resources)}`);
      await secondCall(krill, repair);
      log(`the interrupted repair of child ${child} of CA ${ca} is finished`);
    }
  } catch (cause) {
    throw new Error(`child ${child} of CA ${ca}: ${messageOf(cause)}`, { cause });
  }
  await rm(paths.childRepair);
}

/** If the suspended certificate expires soon or exceeds the entitlement, unsuspending would revoke the key for good. */
async function checkUnsuspend({ api }: Repairer, ca: string, stale: StaleSuspension) {
  const { entitled_resources: entitlement } = await api.child(ca, stale.child);
  const isUsable = stale.certificates.every(
    ({ resources, expiresMs }) =>
      containsResources(entitlement, resources) && expiresMs > Date.now() + 2 * dayMs,
  );
  const why = 'the one that Krill has kept expires, or has resources that the child has returned';
  return isUsable ? null : { why, todo: rollKey };
}

/** Finds the cases in which Krill would remove the child, but then refuse to import it. */
async function checkImport(
  { api }: Repairer,
  ca: string,
  { child, keys, classes }: StaleSuspension,
) {
  if (classes !== 1) return { why: 'the CA has several resource classes', todo: rollKey };
  if (keys !== 1) return { why: 'the child has two keys', todo: 'let it finish its key rollover' };
  const { resources } = await api.ca(ca);
  const { entitled_resources: entitlement } = await api.child(ca, child);
  if (resourcesText(entitlement) !== '' && containsResources(resources, entitlement)) return null;
  return {
    why: 'the child is entitled to no resources, or to some that the CA does not hold',
    todo: `correct them with "krillc children update --ca ${ca} --child ${child}"`,
  };
}
