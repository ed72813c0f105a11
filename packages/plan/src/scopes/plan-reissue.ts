import { finding } from '@krillmanager/core';
import type { Step } from '../steps/step.ts';
import { type CommandScope, checkServiceChange } from './command-scope.ts';

/**
 * The plan and the preflight check of `reissue`. It is run after Krill's data has gone back in
 * time, e.g. by a revert to a VM snapshot. CAs rejoin a parent that knows a newer key than they do.
 * Then all CAs reissue their manifests, so that relying parties accept them again.
 * @param id identifies this run. Once the volume records it as `reissued`, the plan is empty.
 * @param cas the CAs whose parent is outside this Krill
 */
export const reissueOnly = (id: string, cas: readonly string[]): CommandScope => ({
  plan: ({ contents }, { settings }) => {
    if (contents?.reissued === id) return { version: 1, steps: [] };
    const rejoinSteps: readonly Step[] = [
      // A rejoin removes the parent first. If it then fails, only the backup has the parent's contact.
      { kind: 'backup.make', directory: settings.backup.directory },
      { kind: 'parents.rejoin', cas, destructive: true },
    ];
    return {
      version: 1,
      steps: [...(cas.length > 0 ? rejoinSteps : []), { kind: 'objects.reissue', id }],
    };
  },
  // A reissue needs a running Krill, so it has the same preflight check as a start of Krill.
  check: (observed, desired) =>
    desired.settings.stopped
      ? finding('Krill is stopped', { hint: 'run "krillmanager start" first' })
      : checkServiceChange(observed, desired, { krill: true }),
  // Of the local daemons, only dockerd has to answer.
  asks: ['docker'],
});
