import { backupsPath, backupsRoute } from '@krillmanager/backup/inventory/node-backups';
import { ownBackupRoutes } from '@krillmanager/backup/removal/removed-backups';
import { exportPath, exportRoute } from '@krillmanager/backup/source/fetch-export';
import type { Release } from '@krillmanager/core';
import { logsRoute } from '@krillmanager/logs/read/remote-log';
import type { Route } from '@krillmanager/peers/cluster-port/cluster-port';
import { brickRoutes } from '@krillmanager/storage/routes/brick-routes';
import { keyRoutes } from '@krillmanager/storage/routes/key-routes';
import { survivorRoutes } from '@krillmanager/storage/routes/survivor-routes';
import { trialPath, trialRoute } from '@krillmanager/trial/trial-route';
import { stopKrillHere } from '../cluster/stop-krill.ts';
import type { Machine } from '../machine/machine.ts';
import { type Routes, send } from './serve.ts';
import { readServerPair } from './server-pair.ts';

/** What the agent answers to other nodes on port 9654, behind mutual TLS. */
export const clusterRoutes = (
  machine: Machine,
  release: Release,
  answers: Routes,
): Readonly<Record<string, Route>> => ({
  ...Object.fromEntries(
    Object.entries(answers).map(([path, route]): [string, Route] => [
      path,
      async (query, response) => send(response, await route(query), false),
    ]),
  ),
  '/server-pair': async (_query, response) =>
    send(response, { status: 200, body: await readServerPair(machine.files) }, false),
  '/logs': logsRoute(machine),
  [backupsPath]: backupsRoute(machine.local),
  [exportPath]: exportRoute(),
  [trialPath]: trialRoute(machine, release),
  ...ownBackupRoutes(machine.jobs),
  ...brickRoutes(machine.jobs),
  ...keyRoutes(machine.keys, machine.jobs),
  ...survivorRoutes(machine.jobs, () => stopKrillHere(machine.containers)),
});
