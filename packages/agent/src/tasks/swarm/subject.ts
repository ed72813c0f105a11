import type { AgentSubject } from '../agent.ts';
import { checkSwarmReplication } from './swarm-replication.ts';
import { repairSwarmState } from './swarm-state.ts';

export const swarmSubject: AgentSubject = {
  tasks: [repairSwarmState, checkSwarmReplication],
};
