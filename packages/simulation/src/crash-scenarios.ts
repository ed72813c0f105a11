import {
  type Ip,
  type KrillSettings,
  onVolume,
  parseIp,
  type Release,
  serviceNames,
} from '@krillmanager/core';
import { crashPoints } from '@krillmanager/testkit/counts';
import { across, type Crossing, changes } from './crossing.ts';
import { FakeWorld } from './fake-world.ts';
import { initWith } from './run-command.ts';
import { simulatedJobs } from './simulated-jobs.ts';
import type { Conditions } from './simulated-machine.ts';

export const release: Release = {
  version: '1.0.0',
  release: '1.0.0-0123456789ab',
  images: Object.fromEntries(serviceNames.map((name) => [name, `${name}:1`])) as Release['images'],
  krillVersion: '0.16.1',
};

/**
 * How a run of `init` ends early: it dies at a call that changes something (counted from 1), or it
 * is interrupted between two steps.
 */
type End =
  | { readonly dies: 'before' | 'after'; readonly change: number }
  | { readonly interruptedAfter: number };

export interface Trouble {
  readonly end: End;
  /** Milliseconds until the next run. */
  readonly restMs: number;
  /** The index of a node that then loses its power for a second, or null. */
  readonly reboots: number | null;
}

export interface Crash {
  readonly nodes: number;
  readonly krill: KrillSettings;
  /** The faults of successive runs. A last run without a fault follows. */
  readonly troubles: readonly Trouble[];
  /** Half a second passes after this many calls of `init`, in addition to its sleeps. */
  readonly agentsActEvery: number;
  /** Numbers of calls by all agents together after which one agent dies, in turn. */
  readonly agentDeaths: readonly number[];
}

class Death extends Error {}

/** New servers. The agents of the slaves run, as after "krillmanager --slave=1 init". */
export function freshWorld({ nodes }: Pick<Crash, 'nodes'>): FakeWorld {
  const world = new FakeWorld(addresses(nodes), release, simulatedJobs);
  for (const slave of world.nodes.slice(1)) slave.awaitMaster();
  return world;
}

export const addresses = (nodes: number): readonly [Ip, ...Ip[]] => [
  parseIp('10.55.0.1'),
  ...Array.from({ length: nodes - 1 }, (_, at) => parseIp(`10.55.0.${at + 2}`)),
];

/** Runs `init` once per fault. @throws Error if it fails for another reason. */
export async function runUntilCrash(world: FakeWorld, fate: Crash): Promise<void> {
  world.interposed = dyingAgents(fate.agentDeaths);
  for (const { end, restMs, reboots } of fate.troubles) {
    const crossing = mortal(world, 'dies' in end ? end : null, fate.agentsActEvery);
    const interruptedAfter = 'dies' in end ? Number.POSITIVE_INFINITY : end.interruptedAfter;
    await initOnce(world, fate, { crossing, interruptedAfter }).catch(expected);
    await world.pass(restMs);
    if (reboots !== null) await reboot(world, reboots);
  }
  world.interposed = (ports) => ports;
}

/** Skipped during a test bed's initialisation, which cannot be resumed. */
async function reboot(world: FakeWorld, at: number): Promise<void> {
  const node = world.nodes[at];
  const krill = node?.mount.tree?.json<{ state: string; mode: string }>(onVolume.krillState);
  const delicate = krill?.state === 'initialising' && krill.mode === 'testbed';
  if (node === undefined || delicate) return;
  node.machine.host.powerOff();
  await world.pass(1000);
  node.machine.host.powerOn();
}

/** @returns the number of its steps */
export const initOnce = (
  world: FakeWorld,
  { nodes, krill }: Pick<Crash, 'nodes' | 'krill'>,
  conditions: Conditions = {},
): Promise<number> => initWith(world, addresses(nodes), { krill, ...conditions });

/** A cluster of the first servers, at rest. The others wait for a master. */
export async function formedWorld(nodes: number, spare = 0): Promise<FakeWorld> {
  const world = freshWorld({ nodes: nodes + spare });
  await initWith(world, addresses(nodes));
  await world.settle();
  return world;
}

interface CrashTest {
  readonly prepare: () => Promise<FakeWorld>;
  readonly command: (world: FakeWorld, conditions: Conditions) => Promise<unknown>;
  /** Sees the world after the command has died and was run again. */
  readonly check: (world: FakeWorld) => Promise<void> | void;
}

/** Lets a command die after each of its changes, and runs it again. @returns about how many there are */
export async function crashAnywhere({ prepare, command, check }: CrashTest): Promise<number> {
  for (const change of crashPoints(1)) {
    const world = await prepare();
    let hasDied = false;
    const dying = mortal(world, { dies: 'after', change }, Number.POSITIVE_INFINITY);
    const crossing: Crossing = (call, through) =>
      dying(call, through).catch((error: unknown) => {
        hasDied ||= error instanceof Death;
        throw error;
      });
    await command(world, { crossing }).catch((error: unknown) => {
      if (!hasDied) throw error;
    });
    if (!hasDied) return change - 1;
    try {
      await world.pass(1000);
      await command(world, {});
      await check(world);
    } catch (cause) {
      throw new Error(`after a crash at change ${change}`, { cause });
    }
  }
  throw new Error('the crash points have no end');
}

/** From that call on, every call fails, as in a dead process. */
function mortal(
  world: FakeWorld,
  end: { readonly dies: 'before' | 'after'; readonly change: number } | null,
  agentsActEvery: number,
): Crossing {
  let [calls, changed] = [0, 0];
  let dead = false;
  const die = (): never => {
    dead = true;
    throw new Death('the process died');
  };
  return async (call, through) => {
    calls += 1;
    changed += changes(call) ? 1 : 0;
    const fatal = changes(call) && changed === end?.change;
    if (calls % agentsActEvery === 0) await world.pass(500);
    if (dead || (fatal && end?.dies === 'before')) die();
    const answer = await through();
    return fatal ? die() : answer;
  };
}

/** An agent throws at some calls, alternately before and after the call takes effect. */
function dyingAgents(distances: readonly number[]): FakeWorld['interposed'] {
  const left = [...distances];
  let until = left.shift();
  const dies = (): boolean => {
    until = until === undefined ? undefined : until - 1;
    if (until !== 0) return false;
    until = left.shift();
    return true;
  };
  const crossing: Crossing = async (_call, through) => {
    const fatal = dies();
    if (fatal && left.length % 2 === 0) throw new Death('an agent died');
    const answer = await through();
    if (fatal) throw new Death('an agent died');
    return answer;
  };
  return (ports) => across(ports, crossing);
}

function expected(error: unknown): void {
  if (error instanceof Death) return;
  if (!(error instanceof Error)) throw error;
  if (/^interrupted (before|in) step/.test(error.message)) return;
  if (error.cause === undefined) throw error;
  expected(error.cause);
}
