import type { Subject } from '@krillmanager/tasks';
import { uploadLogsJob } from './jobs.ts';
import { logsRoute } from './read/remote-log.ts';
import { copyLogs, countRequests, type LogTaskPorts, rotateLogs } from './tasks.ts';

export const logsSubject = {
  tasks: [rotateLogs, copyLogs, countRequests],
  jobs: [uploadLogsJob],
  routes: (ports) => ({ '/logs': logsRoute(ports) }),
} satisfies Subject<LogTaskPorts, Parameters<typeof logsRoute>[0]>;
