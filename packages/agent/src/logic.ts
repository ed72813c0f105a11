// Code that acts only through ports, for the simulation. Without adapters it loads quickly.

export {
  type MembershipWatch,
  membershipWatch,
} from '@krillmanager/health/membership/membership-watch';
export { reportSighting } from '@krillmanager/health/witnesses/krill-seen';
export { controlRoutes } from './api/control-routes.ts';
export { readServerPair } from './api/server-pair.ts';
export { type SwarmRejoin, swarmRejoin } from './cluster/swarm-rejoin.ts';
export { type Automation, openAutomation } from './events/automation.ts';
export { answerEnrolment, prepareForNodes } from './machine/enrolment.ts';
export { type Attempts, newAttempts } from './reconcile/attempts.ts';
export { describeTick, isFailure, pauseAfter, type Tick, tick } from './reconcile/loop.ts';
export { nodeListAge } from './reconcile/node-list-age.ts';
export type { NodePorts } from './reconcile/node-ports.ts';
export { reloadNginx, withHash } from './reconcile/reload-nginx.ts';
export { nodeStatus } from './status/node-status.ts';
export type { ServedContent } from './status/served-content.ts';
export { openTasks, startTasks, type Tasks } from './tasks/all-tasks.ts';
export type { Probes } from './tasks/probes.ts';
export { agentReadings, type Readings } from './tasks/readings.ts';
export type { TaskPorts } from './tasks/task-ports.ts';
