import type { AgentSubject } from '../agent.ts';
import { keepCommands, keepEvents } from './events.ts';
import { keepHistory } from './history.ts';
import { pruneRecords } from './prune.ts';
import { checkSettings } from './settings.ts';

export const recordsSubject: AgentSubject = {
  tasks: [checkSettings, keepHistory, keepEvents, keepCommands, pruneRecords],
};
