import { hourMs, type Ip } from '@krillmanager/core';
import type { Job, JobContext } from '@krillmanager/tasks';
import type { ComparisonResult } from './compare/compare-bricks.ts';
import type { ComparisonContext } from './compare/repair-bricks.ts';
import type { KeyContext, KeyReport } from './keys/repair-keys.ts';
import type { BrickSeed } from './seed/brick-seed.ts';
import type { OrphanContext } from './survivors/remove-orphans.ts';
import type { SurvivorContext, SurvivorResult } from './survivors/repair-survivors.ts';

/** `daily`: of the old commands of Krill's history, it reads only this day's share. */
export const compareBricksJob: Job<
  { readonly daily: boolean; readonly mayRepair?: boolean },
  ComparisonResult,
  ComparisonContext
> = {
  name: 'compare-bricks',
  timeoutMs: hourMs,
  isBackground: true,
  run: async (input, context) =>
    (await import('./compare/compare-bricks.ts')).compareBricks(context, {
      ...input,
      isAutomatic: true,
    }),
};

export const repairSurvivorsJob: Job<
  { readonly mayRepair: boolean },
  SurvivorResult | null,
  SurvivorContext
> = {
  name: 'repair-survivors',
  timeoutMs: hourMs,
  run: async (input, context) =>
    (await import('./survivors/repair-survivors.ts')).repairSurvivors(context, input),
};

/** The job checks its input, which comes from another node. */
export const replaceOnBrickJob: Job<unknown, void, SurvivorContext> = {
  name: 'replace-on-brick',
  timeoutMs: hourMs,
  run: async (order, { machine }) =>
    (await import('./survivors/change-brick.ts')).replaceOnBrick(order, machine.survivors),
};

export const findDamagedFilesJob: Job<readonly string[], readonly string[], unknown> = {
  name: 'find-damaged-files',
  timeoutMs: hourMs,
  run: async (paths) => (await import('./brick/check-content.ts')).findDamagedFiles(paths),
};

export const repairKeysJob: Job<{ readonly mayRestart: boolean }, KeyReport | null, KeyContext> = {
  name: 'repair-keys',
  timeoutMs: hourMs,
  run: async (input, context) => (await import('./keys/repair-keys.ts')).repairKeys(context, input),
};

export const takeOverKeysJob: Job<Ip, void, KeyContext> = {
  name: 'take-over-keys',
  timeoutMs: hourMs,
  run: async (node, { machine }) =>
    (await import('./keys/take-over-keys.ts')).takeOverKeys(machine.keys, node),
};

export const removeOrphansJob: Job<undefined, readonly string[], OrphanContext> = {
  name: 'remove-orphans',
  timeoutMs: hourMs,
  isBackground: true,
  run: async (_input, context) =>
    (await import('./survivors/remove-orphans.ts')).removeOrphans(context),
};

export const unpackSeedJob: Job<
  { readonly id: string },
  void,
  JobContext<{ readonly brickSeed: BrickSeed }>
> = {
  name: 'unpack-seed',
  timeoutMs: hourMs,
  run: ({ id }, { machine }) => machine.brickSeed.unpack(id),
};

/** @returns the paths that it has left out */
export const linkRestoredJob: Job<undefined, readonly string[], unknown> = {
  name: 'link-restored',
  timeoutMs: hourMs,
  run: async () => (await import('./restore/link-in-brick.ts')).linkInBrick(),
};

export const unlinkRestoredJob: Job<undefined, void, unknown> = {
  name: 'unlink-restored',
  timeoutMs: hourMs,
  run: async () => (await import('./brick/rewrite/unlink-restored.ts')).unlinkInBrick(),
};
