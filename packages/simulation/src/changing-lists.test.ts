import { expect, test } from '@jest/globals';
import { hostName, type Ip } from '@krillmanager/core';
import * as fc from 'fast-check';
import { addresses, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { seenFrom } from './listed-nodes.ts';
import { initWith } from './run-command.ts';

const all = addresses(6);

interface Change {
  /** Selects the manager that runs the command. */
  readonly runner: number;
  readonly others: readonly Ip[];
  /**
   * A node that loses its power before the command. Ignored if it is not in the cluster or runs the
   * command.
   */
  readonly dies: Ip | null;
  readonly interruptedAfter: number | null;
}

const change: fc.Arbitrary<Change> = fc.record({
  runner: fc.nat(2),
  others: fc.subarray([...all], { minLength: 3 }),
  dies: fc.option(fc.constantFrom(...all)),
  interruptedAfter: fc.option(fc.nat(25)),
});

/** The expected messages of an `init` that ends early. Any other failure is a fault. */
const stopped = /^(interrupted (before|in) step|the servers are not ready)/;

const initOrStop = (
  world: FakeWorld,
  list: readonly [Ip, ...Ip[]],
  interruptedAfter = Number.NaN,
) =>
  initWith(world, list, { interruptedAfter }).catch((error: Error) => {
    if (!stopped.test(error.message)) throw error;
  });

/** @returns the nodes afterwards. `lost` gets the nodes that stay off. */
async function undergo(world: FakeWorld, current: readonly Ip[], lost: Set<Ip>, lot: Change) {
  const { managers } = await seenFrom(world, current[0] ?? all[0]);
  const self = managers[lot.runner % managers.length] as Ip;
  const others = lot.others.filter((ip) => ip !== self && !lost.has(ip));
  if (others.length < 2) return current;
  const list = [self, ...others] as const;
  for (const ip of others) if (!current.includes(ip)) world.at(ip).awaitMaster();
  const dead = lot.dies !== self && current.includes(lot.dies ?? self) ? lot.dies : null;
  if (dead !== null) world.at(dead).machine.host.powerOff();
  if (lot.interruptedAfter !== null) await initOrStop(world, list, lot.interruptedAfter);
  await initOrStop(world, list);
  if (dead !== null && list.includes(dead)) world.at(dead).machine.host.powerOn();
  else if (dead !== null) lost.add(dead);
  await world.settle();
  await initWith(world, list);
  await requireOnly(world, list);
  return list;
}

/** The cluster must have exactly these nodes. All others must be as before they joined. */
async function requireOnly(world: FakeWorld, list: readonly [Ip, ...Ip[]]): Promise<void> {
  await world.settle();
  const seen = await seenFrom(world, list[0]);
  expect(seen.swarm).toEqual(list.toSorted());
  expect(seen.peers).toEqual(list.slice(1).map(hostName).toSorted());
  expect(seen.allowed.toSorted()).toEqual(list.flatMap((ip) => [hostName(ip), ip]).toSorted());
  expect([seen.bricks.length, seen.managers.length]).toEqual([3, 3]);
  for (const { machine } of world.nodes) {
    if (list.includes(machine.ip) || !machine.host.up) continue;
    expect(await machine.containers.list()).toEqual([]);
    expect((await world.factsAt(machine.ip)).cluster).toBeNull();
  }
}

test('lists of nodes that change again and again, while servers die and runs are interrupted', async () => {
  const lots = fc.array(change, { minLength: 1, maxLength: 4 });
  const undergoAll = async (changes: readonly Change[]) => {
    const world = freshWorld({ nodes: all.length });
    let current: readonly Ip[] = all.slice(0, 3);
    await initWith(world, current as [Ip, ...Ip[]]);
    await world.settle();
    const lost = new Set<Ip>();
    for (const each of changes) current = await undergo(world, current, lost, each);
  };
  await fc.assert(fc.property(lots, undergoAll), { seed: -107_104_532, numRuns: 15 });
});
