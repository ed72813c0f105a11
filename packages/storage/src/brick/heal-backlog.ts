import { paths } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { indexOf } from './brick-layout.ts';
import { countNames, orderFullHeals } from './full-heals.ts';

/** What this server's brick has recorded for the bricks that lack changes. */
export const healBacklog = (brick: string = paths.brick) => ({
  hasAtLeast: async (entries: number): Promise<boolean> =>
    (await orWhenMissing(0, countNames(indexOf(brick, 'xattrop'), entries))) >= entries,
  orderFullHeals: (brickId: string) => orderFullHeals(brick, brickId),
});

export type HealBacklog = ReturnType<typeof healBacklog>;
