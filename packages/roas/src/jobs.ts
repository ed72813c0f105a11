import { minuteMs } from '@krillmanager/core';
import type { Job, JobContext } from '@krillmanager/tasks';
import type { RoaPorts } from './ports.ts';
import type { RoutesCheck } from './routes-record.ts';

/** Compares the ROAs of all CAs with BGP. */
export const checkRoutesJob: Job<
  undefined,
  RoutesCheck,
  JobContext<Pick<RoaPorts, 'roaSources'>>
> = {
  name: 'check-routes',
  timeoutMs: 30 * minuteMs,
  isBackground: true,
  run: async (_, { machine }) => {
    const { findInvalidRoutes } = await import('./invalid-routes.ts');
    const { api, data } = machine.roaSources();
    return findInvalidRoutes(api, await data());
  },
};
