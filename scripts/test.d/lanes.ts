// Suites run in two lanes, because a cluster leaves part of the processor idle.
import type { Suite } from './suites.ts';
import { sumOfMinutes } from './turns.ts';

function queuesOf<S extends Suite>(suites: readonly S[]) {
  const {
    vm = [],
    hosts = [],
    others = [],
  } = Object.groupBy(suites, ({ needs }) =>
    needs.includes('vm') ? 'vm' : needs.includes('hosts') ? 'hosts' : 'others',
  );
  return { vm, hosts, others };
}

/**
 * The first lane has the suites with hosts, whose clusters must keep their deadlines. The second
 * has the others, at a lower priority. An emulated machine needs both cores, so it comes last.
 */
export async function runInLanes<S extends Suite>(
  suites: readonly S[],
  cores: number,
  run: (suite: S, givesWay: boolean) => Promise<void>,
): Promise<void> {
  const { vm, hosts, others } = queuesOf(suites);
  const work = async (next: () => S | undefined, givesWay: boolean): Promise<void> => {
    for (let suite = next(); suite !== undefined; suite = next()) await run(suite, givesWay);
  };
  await Promise.all([
    work(() => hosts.shift() ?? others.pop(), false),
    // On two cores, two clusters starve each other: they take longer than in turn, and fail.
    work(() => others.shift() ?? (cores > 2 ? hosts.pop() : undefined), true),
  ]);
  await work(() => vm.shift(), false);
}

/** On two cores. */
export function expectedMinutes(suites: readonly Suite[]): number {
  const { vm, hosts, others } = queuesOf(suites);
  const longest = Math.max(0, ...others.map(({ minutes }) => minutes));
  const shared = sumOfMinutes([...hosts, ...others]) / 2;
  return Math.max(sumOfMinutes(hosts), shared, longest) + sumOfMinutes(vm);
}
