import type { Release } from '@krillmanager/core';
import { exportPath, exportRoute } from './backup/fetch-export.ts';
import type { Route } from './cluster/cluster-port.ts';
import { logsRoute } from './logs/remote-log.ts';
import type { Machine } from './machine.ts';
import { copyRoutes } from './storage/copy-routes.ts';
import { trialPath, trialRoute } from './trial/trial-route.ts';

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
