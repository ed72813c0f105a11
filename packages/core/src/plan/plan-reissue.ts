import { finding } from '../model/user-error.ts';
import { type CommandScope, checkServiceChange } from './command-scope.ts';
import type { Step } from './step.ts';

/**
 * `reissue`: what `restore` does for relying parties and parents, with the data that Krill has.
 * @param id of this run
 * @param cas those with a parent elsewhere
 */
export const reissueOnly = (id: string, cas: readonly string[]): CommandScope => ({
  plan: ({ contents }, { settings }) => {
    if (contents?.reissued === id) return { version: 1, steps: [] };
    const rejoin: readonly Step[] = [
      // A CA that has left its parent no longer knows how to reach it.
      { kind: 'backup.make', directory: settings.backup.directory },
      { kind: 'parents.rejoin', cas, destructive: true },
    ];
    return {
      version: 1,
      steps: [...(cas.length > 0 ? rejoin : []), { kind: 'objects.reissue', id }],
    };
  },
  check: (observed, desired) =>
    desired.settings.stopped
      ? finding('Krill is stopped', { hint: 'run "krillmanager start" first' })
      : checkServiceChange(observed, desired, { krill: true }),
  asks: ['docker'],
});
