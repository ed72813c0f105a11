import { withRestarted } from '@krillmanager/core';
import { newKeys } from '@krillmanager/plan';
import { awaitCertificate } from '../init/await-clients.ts';
import { changeCluster } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { currentCluster } from '../run/current-cluster.ts';

const summary = `Replaced: the nodes' keys, the cluster's TLS CA, and the token of Krill's administrator.
Users of Krill have to log in again.
The keys of Swarm, of a public certificate and of your CAs are next: see docs/after-a-theft.md.
`;

/** Replaces the secrets that the cluster has made for itself. */
export const replaceKeysCommand = (context: Context): Promise<number> =>
  changeCluster(context, {
    name: 'replace-keys',
    scope: newKeys,
    desired: () =>
      currentCluster(context.machine, (settings) => withRestarted(settings, ['krill'])),
    finish: async ({ nodes, settings }, steps) => {
      if (!settings.stopped) await awaitCertificate(nodes, context.machine);
      context.print({ event: 'finished', ok: true, steps }, summary);
    },
  });
