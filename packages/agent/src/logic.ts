// Code that acts only through ports, for the simulation. Without adapters it loads quickly.

export {
  type MembershipWatch,
  membershipWatch,
} from '@krillmanager/health/membership/membership-watch';
export { reportLastSeen } from '@krillmanager/health/witnesses/krill-seen';
export { controlRoutes } from './api/control-routes.ts';
export { readServerPair } from './api/server-pair.ts';
export { type SwarmRejoin, swarmRejoin } from './cluster/swarm-rejoin.ts';
export { type Automation, openAutomation } from './events/automation.ts';
export { type Attempts, newAttempts } from './reconcile/attempts.ts';
export { describeTick, isFailure, pauseAfter, type Tick, tick } from './reconcile/loop.ts';
export { nodeListAge } from './reconcile/node-list-age.ts';
export type { NodePorts } from './reconcile/node-ports.ts';
export { reloadNginx, withHash } from './reconcile/reload-nginx.ts';
export { nodeStatus } from './status/node-status.ts';
export type { ServedContent } from './status/served-content.ts';
export { openTasks, type Tasks } from './tasks/open-tasks.ts';
export { startTasks } from './tasks/start-tasks.ts';
export { loopState, newAgentState } from './tasks/state.ts';
export type { TaskPorts } from './tasks/task-ports.ts';
