import { hourMs } from '@krillmanager/core';
import type { Job } from '@krillmanager/tasks';
import type { Compared, ComparisonContext } from './compare/compare-bricks.ts';

export const compareBricksJob: Job<undefined, Compared, ComparisonContext> = {
  name: 'compare-bricks',
  deadlineMs: hourMs,
  isBackground: true,
  run: async (_, context) => (await import('./compare/compare-bricks.ts')).compareBricks(context),
};
