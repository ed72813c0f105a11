/**
 * With `--absent`, one node is dead from the first round until the last one.
 *
 * It has a brick and is a manager, so every fault of a survivor may take both quorums away. Nothing is
 * required of Krill until that fault ends. The node dies while all bricks are complete, so each
 * survivor has synced every accepted change. That also holds for one data brick beside the arbiter.
 */
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster, StatusJson } from '../../harness/cluster.ts';
import type { History } from '../history.ts';
import { brickHosts } from '../layout.ts';
import type { DrillFault } from './faults.ts';
import { replacement } from './tasks.ts';

export const absentHostFor = (seed: number): LabHost =>
  brickHosts[seed % brickHosts.length] as LabHost;

export const [departureName, comebackName] = ['absence', 'return'];

export const departure = (host: LabHost): DrillFault => ({
  name: departureName,
  host,
  endsServing: true,
  strike: async ({ cluster }) => void (await cluster.lab.kill(host)),
});

const boot: DrillFault['strike'] = async ({ cluster, hosts }) =>
  void (await cluster.lab.boot(hosts[0]));

/** `compare-copies --from` says so if the chosen brick has missed changes. */
export const forbidsReturn = (output: string): boolean =>
  output.includes('is barred from the volume');

export const comeback = (host: LabHost, isReplaced: boolean): DrillFault => ({
  // Its brick lacks nearly as much as a new one, so it gets the same time.
  ...replacement,
  name: comebackName,
  host,
  ...(!isReplaced && { strike: boot }),
});

/**
 * The faults beside an absent node, and how often each is in a deck. They take Krill or a quorum away,
 * and end with both survivors' data in place. Power cuts prevail, because they let the bricks differ.
 */
export const weightsBesideAbsence: Readonly<Record<string, number>> = {
  'power-one': 9,
  'power-all': 4,
  'lost-file': 3,
  'lost-command': 3,
  'damaged-file': 3,
  'kill-brick': 2,
  cable: 2,
  partition: 1,
  'freeze-host': 1,
  'freeze-brick': 1,
  'kill-volume-client': 1,
  'freeze-volume-client': 1,
  'kill-glusterd': 1,
  'kill-dockerd': 1,
  'kill-agent': 1,
  'freeze-agent': 1,
  'kill-krill': 1,
  'freeze-krill': 1,
  'kill-supervisor': 1,
  'kill-krillsync': 1,
  'full-disk': 1,
  starved: 1,
  backup: 1,
  restart: 1,
};

/** The status as if the absent node had been spared. It has to report that node, and nothing else. */
export function withoutAbsent(status: StatusJson, ip: string): StatusJson {
  const { faults = [] } = status;
  const isAboutAbsent = ({ nodes }: (typeof faults)[number]): boolean => String(nodes) === ip;
  // No witness can rule out a revert, so each loss of the quorum begins a session. Krill publishes while that waits.
  const others = faults.filter(
    (fault) =>
      !isAboutAbsent(fault) &&
      !(fault.code === 'action-over-budget' && fault.what.includes('"session-reset"')),
  );
  if (others.length === 0 && !faults.some(isAboutAbsent))
    throw new Error(`"status" does not report that ${ip} is down`);
  // GlusterFS heals only with all bricks.
  return { ...status, ok: others.length === 0, copiesWhole: true, faults: others };
}

/** Records the automatic repairs that are not in the history yet. A node that is down tells its own later. */
export async function recordRepairs(cluster: Cluster, host: LabHost, history: History) {
  const since = new Date(history.entries[0]?.atMs ?? 0).toISOString();
  const argv = ['krillmanager', 'events', '--json', `--since=${since}`];
  // The exit code is 1 while a node does not answer.
  const { stdout } = await cluster.lab.tryExec(host, argv);
  for (const event of repairsIn(stdout)) {
    const isKnown = history.entries.some(
      (entry) => entry.kind === 'survivor-repair' && entry.event === event,
    );
    if (!isKnown) history.record({ kind: 'survivor-repair', event });
  }
}

/** @param output of `events --json` */
export const repairsIn = (output: string): readonly string[] =>
  output
    .split('\n')
    .filter((line) => line.startsWith('{"at":'))
    .map((line): Record<string, string> => JSON.parse(line))
    .filter(({ code }) => code === 'survivor-repair')
    .map(({ at, node, text }) => `${at} ${node} ${text}`);
