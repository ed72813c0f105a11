// Code that acts only through ports, for the testkit's fakes. Without adapters it loads quickly.

export { takeTrust } from './api/take-trust.ts';
export { type Readmission, readmission } from './cluster/readmission.ts';
export { type Attempts, newAttempts } from './reconcile/attempts.ts';
export { type RemovalWatch, removalWatch } from './reconcile/is-removed.ts';
export { describeTick, pauseAfter, type Tick, tick, wentWrong } from './reconcile/loop.ts';
export type { NodePorts } from './reconcile/node-ports.ts';
export { reloadNginx, withHash } from './reconcile/reload-nginx.ts';
export { nodeStatus, nodesRead } from './status/node-status.ts';
export type { ServedContent } from './status/served-content.ts';
export { startTasks, type Tasks } from './tasks/all-tasks.ts';
export type { Probes } from './tasks/probes.ts';
export { newShared } from './tasks/shared.ts';
export type { TaskPorts } from './tasks/task-ports.ts';
