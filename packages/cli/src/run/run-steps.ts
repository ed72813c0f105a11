import type { ComparisonContext } from '@krillmanager/storage/compare/repair-bricks';
import type { SurvivorContext } from '@krillmanager/storage/survivors/repair-survivors';
import { ownAddressIn } from '../init/parse-options.ts';
import type { Context } from './context.ts';
import { desiredCluster } from './desired-cluster.ts';
import { runPlan } from './run-plan.ts';
import { takeLock } from './take-lock.ts';

/**
 * Lets a job execute steps. Unlike `changeCluster`, this observes nothing on the volume, because a
 * corrupt file may be one that a plan reads.
 */
export const withSteps = (
  context: Context,
): Context & Pick<ComparisonContext, 'runSteps'> & Pick<SurvivorContext, 'lockCluster'> => ({
  ...context,
  lockCluster: ({ holder, isLocal }) => takeLock(holder, context.machine, { isLocal }),
  runSteps: async ({ holder, isLocal }, settings, steps) => {
    const { machine, options } = context;
    const self = ownAddressIn(settings.nodes, machine.addresses());
    const desired = desiredCluster(settings, await machine.release(), {
      self,
      slaveTimeoutSeconds: 0,
    });
    const lock = await takeLock(holder, machine, { isLocal });
    // With --json, the result stays the only object on standard output.
    const forPeople = { ...context, options: { ...options, json: false } };
    try {
      await runPlan(forPeople, { version: 1, steps: await steps() }, lock, { desired });
    } finally {
      await lock.release();
    }
  },
});
