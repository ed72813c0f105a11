import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { KrillSource } from '@krillmanager/backup/adapters';
import { makeBackup } from '@krillmanager/backup/archive/make-backup';
import { openBackup } from '@krillmanager/backup/archive/open-backup';
import { readKrill } from '@krillmanager/backup/source/read-krill';
import {
  type CaAudit,
  type ClusterSettings,
  describeKeys,
  hardwareSigners,
  messageOf,
  printable,
} from '@krillmanager/core';
import { checkManifests, convertData, exportAtQuietMoment } from '@krillmanager/krill-data';
import { loadedRelease, tryDataInContainer } from '@krillmanager/restore/local-dry-run';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';

/**
 * Runs this release's Krill on a copy of the cluster's data, without a network. The release that is
 * installed calls it, because only this one has the readers for that Krill.
 * @returns what has failed; null if nothing has
 */
export const tryNewKrill = (context: Context): Promise<string | null> =>
  context.machine.withWorkDirectory((work) => tryOnCopy(context, work)).then(() => null, messageOf);

async function tryOnCopy(context: Context, work: string): Promise<void> {
  const { machine, log } = context;
  const { containers } = machine;
  const { settings } = await currentCluster(machine);
  const step = <T>(name: string, run: () => Promise<T>): Promise<T> => {
    log(`  ${name} …`);
    return run().catch((cause: unknown) => {
      throw new Error(`${name}: ${printable(messageOf(cause))}`, { cause });
    });
  };
  const release = await step('loading its image', () =>
    loadedRelease(machine, dirname(process.execPath)),
  );
  const backUp = async (name: string, source: KrillSource) => {
    const [file, opened] = [join(work, `${name}.tgz`), join(work, name)];
    const about = { configuration: null, release: release.release, cluster: '', now: new Date() };
    await makeBackup(file, { ...source, ...about, allowsGaps: true, progress: () => undefined });
    await mkdir(opened);
    return openBackup(file, opened);
  };
  const copy = await step('copying the data', () =>
    readKrill(context, settings, (source) => backUp('before', source)),
  );
  const { data } = copy;
  const asked = { fromOwnBrick: false, cachedSinceMs: machine.clock.now() };
  const before = await step('auditing the cluster', () => machine.auditCas(settings, asked));
  await step('converting the copy', () =>
    convertData(copy, work, { containers, release, settings }),
  );
  const withRoa = await step('running Krill on it', async () => {
    const found = await tryDataInContainer(copy, settings, release, containers, 'exercise');
    if (found.refusal !== null) throw new Error(found.refusal);
    return found.withRoa ?? null;
  });
  if (withRoa === null) log('! No CA can sign a ROA in the copy, so that is not tried');
  await step('making a backup of it', async () => {
    const volume = dirname(dirname(data));
    const after = await backUp('after', { krill: exportAtQuietMoment(data), volume });
    await checkManifests(after.data);
    const { missingKeys } = await machine.checkData(
      after.data,
      hardwareSigners(settings).length > 0,
    );
    const lostKeys = missingKeys.filter(
      ({ id }) => !before.missingKeys.some((key) => key.id === id),
    );
    if (lostKeys.length > 0) throw new Error(`it lacks ${describeKeys(lostKeys)}`);
  });
  await step('auditing it', async () => {
    const after = await machine.auditCas(settings, { ...asked, copy: data });
    const worse = findWorse(before.cas, after.cas, withRoa, settings);
    if (worse !== null) throw new Error(worse);
    const ca = after.cas.find(({ unchecked }) => unchecked !== null);
    if (ca) log(`! The trial cannot validate the signatures of CA ${ca.handle}: ${ca.unchecked}`);
  });
}

/** The first way in which the audit is worse after the trial. @param withRoa the CA that got the trial's test ROA */
export function findWorse(
  before: readonly CaAudit[],
  after: readonly CaAudit[],
  withRoa: string | null,
  { krill }: Pick<ClusterSettings, 'krill'>,
): string | null {
  const now = new Map(after.map((ca) => [ca.handle, ca]));
  for (const { handle, configured, valid, missing, unchecked } of before) {
    const ca = now.get(handle);
    if (ca === undefined) return `CA ${handle} is missing`;
    // Only the loss of more than half counts, because the cluster may have got a change since the copy was made.
    if (ca.configured < configured / 2)
      return `CA ${handle} has ${ca.configured} of its ${configured} ROAs`;
    // Without a network, a third party's repository does not get the new ROA.
    const unpublished = handle === withRoa && krill.mode === 'third-party' ? 1 : 0;
    // `unchecked`: the signatures could not be validated. The audit still finds a wrong manifest or an unpublished ROA.
    if (unchecked !== null && missing.length === 0 && ca.missing.length > unpublished)
      return `${ca.missing.length} of the ${ca.configured} ROAs of CA ${handle} are missing`;
    // What was wrong before is no fault of the new Krill.
    if (unchecked !== null || valid < configured) continue;
    if (ca.valid + unpublished < ca.configured)
      return `rpki-client takes ${ca.valid} of the ${ca.configured} ROAs of CA ${handle}`;
  }
  return null;
}
