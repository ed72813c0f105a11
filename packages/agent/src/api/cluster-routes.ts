import type { Release } from '@krillmanager/core';
import { exportPath, exportRoute } from '@krillmanager/node/backup/fetch-export';
import type { Route } from '@krillmanager/node/cluster-port/cluster-port';
import { logsRoute } from '@krillmanager/node/logs/remote-log';
import type { Machine } from '@krillmanager/node/machine';
import { copyRoutes } from '@krillmanager/node/storage/copy-routes';
import { trialPath, trialRoute } from '@krillmanager/node/trial/trial-route';

/** What the agent answers to other nodes on port 9654, behind mutual TLS. */
export const clusterRoutes = (
  machine: Machine,
  release: Release,
): Readonly<Record<string, Route>> => ({
  '/logs': logsRoute(machine),
  [exportPath]: exportRoute(),
  [trialPath]: trialRoute(machine, release),
  ...copyRoutes,
});
