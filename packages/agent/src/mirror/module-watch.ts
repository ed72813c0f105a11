import { join } from 'node:path';
import { type ClusterSettings, missingModules, paths } from '@krillmanager/core';
import { monotonicMs, watch } from '../node/periodic.ts';
import { readReport } from '../node/read-reports.ts';

interface Seen {
  readonly memory: { readonly settings: Pick<ClusterSettings, 'uris' | 'rsync'> | null };
}

/** An origin may get another rsync module at any time. A mirror's krillsync lists them. */
export const moduleWatch = (state: string = join(paths.publish, 'state')) =>
  watch(0, monotonicMs, async ({ memory: { settings } }: Seen) => {
    const { modules } = await readReport(join(state, 'health.json'));
    const missing = settings && missingModules(modules, settings);
    return missing ? [missing] : [];
  });
