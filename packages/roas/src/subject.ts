import type { Subject, TaskPorts } from '@krillmanager/tasks';
import { checkRoutesJob } from './jobs.ts';
import { routeTasks } from './tasks/routes.ts';

export const roasSubject = {
  tasks: [routeTasks],
  jobs: [checkRoutesJob],
} satisfies Subject<TaskPorts>;
