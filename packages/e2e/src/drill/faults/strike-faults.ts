import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { awaitReadmission, type Recovery } from '../await-recovery.ts';
import type { ChangeTimer, TimedNode } from '../clients/change-timer.ts';
import type { Reader } from '../clients/reader.ts';
import { readSwarm, targetsFirst } from '../layout.ts';
import type { KrillWitness } from '../witnesses/krill-witness.ts';
import type { DrillFault, Roles, Scene } from './faults.ts';

/** Long enough for content to become older than rule 8 allows. */
const lastingMinutes = 4.25;
const relapseMinutes = 1;
/** They tell how long a change takes without the fault. */
const changesBefore = 6;

/** What the faults of one round share. */
export interface Stage extends Omit<Scene, 'krill' | 'frozen'> {
  readonly witness: KrillWitness;
  readonly readers: ReadonlyMap<LabHost, Reader>;
  readonly timer: ChangeTimer;
  readonly timed: readonly TimedNode[];
}

/** Lets these faults overlap, and ends them. */
export async function strikeBriefly(faults: readonly DrillFault[], stage: Stage): Promise<void> {
  const { hosts, random, witness } = stage;
  const krill = witness.living?.host ?? hosts[0];
  const repairs: (() => Promise<void>)[] = [];
  for (const fault of faults) {
    await sleep(random.between(1000, 6000));
    const shuffled = random.shuffle(hosts);
    // Most can go wrong where Krill runs.
    const first = random.happens(0.3) ? [krill] : [];
    repairs.unshift(await begin(fault, [...first, ...shuffled], { krill }, stage));
  }
  // Some faults end before the cluster notices them, and some after Krill has moved.
  await sleep(random.pick([1, 4, 8, 15, 25, 40]) * 1000);
  for (const repair of repairs) await repair();
}

/** @param faults one, and maybe its relapse */
export async function strikeLasting(
  faults: readonly DrillFault[],
  stage: Stage,
  recovery: Recovery,
): Promise<void> {
  const { cluster, hosts, history, random, witness, layout, timer, timed } = stage;
  const readLeader = async () => (await readSwarm(cluster, hosts)).leader;
  const fault = faults[0] as DrillFault;
  await timer.run(timed, (done) => done >= changesBefore);
  const [krill, leader] = [witness.living?.host ?? 'h1', await readLeader()];
  const others = random.shuffle(hosts).filter((host) => host !== krill);
  const [next, other] = new Set([...(leader === krill ? [] : [leader]), ...others]);
  const roles = { krill, leader: next, other } as Roles;
  const order = [...(fault.lastsAt ?? []).map((role) => roles[role]), ...others, krill];
  const struck = targetsFirst(fault, order, layout).slice(0, fault.lastsAt?.length);
  const healthy = timed.filter(({ host }) => !(fault.sparesHost && struck.includes(host)));
  for (const { isSequel, lastsMinutes = lastingMinutes } of faults) {
    if (isSequel) {
      const problems = await awaitReadmission(recovery, healthy[0]?.host ?? 'h1');
      if (problems.length > 0) return history.record({ kind: 'settled', problems });
      await sleep(random.between(0, 12_000));
    }
    const leading = { krill, leader: isSequel ? await readLeader() : leader };
    const repair = await begin(fault, order, leading, stage);
    const endMs = Date.now() + (isSequel ? relapseMinutes : lastsMinutes) * minuteMs;
    await timer.run(healthy, () => Date.now() > endMs).finally(repair);
  }
}

/** @param order the fault strikes the first hosts that it can @returns a function that ends it */
async function begin(
  fault: DrillFault,
  order: readonly LabHost[],
  { krill, ...leading }: { readonly krill: LabHost; readonly leader?: LabHost },
  stage: Stage,
): Promise<() => Promise<void>> {
  const { history, layout, readers, witness } = stage;
  const { name, strikes = 1, endsServing, strike } = fault;
  const hosts = targetsFirst(fault, fault.host ? [fault.host, ...order] : order, layout);
  const struck = strikes === 'all' ? hosts : hosts.slice(0, strikes);
  const excuses = endsServing ? struck.map((host) => readers.get(host)?.excuse()) : [];
  history.record({ kind: 'struck', fault: name, hosts: struck, ...leading });
  const repair = await strike({
    ...stage,
    hosts: hosts as unknown as Scene['hosts'],
    krill,
    frozen: (host, is) => witness.frozen(host, is),
  });
  return async () => {
    await repair?.();
    history.record({ kind: 'repaired', fault: name, hosts: struck });
    for (const end of excuses) end?.();
  };
}
