import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { messageOf } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { Drill } from './drill.ts';
import { absentHostFor } from './faults/absence.ts';
import { allFaults, faultsNamed, suitsShape } from './faults/deal-faults.ts';
import { History } from './history.ts';
import { arbiterHost } from './layout.ts';
import { describeDrill, runDrill } from './run-drill.ts';

const usage = `Usage: scripts/drill [--nodes N] [--arbiter] [--minutes N] [--seed N] [--json] [--only FAULT,…]
                     [--absent] [--mirror] [--release FILE] [--keep] [--round N]

Forms a cluster in a lab of its own, and strikes it with random faults. Exit code 1: a rule was broken.
Then the lab stays up, for a look. SIGTERM ends the drill after its round, with all checks.
LAB_DIR, LAB_NET, LAB_NET6 and LAB_FS are those of scripts/lab.

  --nodes N       1, or 3 to 8 (default: 3)
  --arbiter       the third brick is an arbiter
  --absent        one node is dead until the last round: h1, h2 or h3 if the seed modulo 3 is 0, 1 or 2
  --minutes N     no fault begins after this time (default: 10)
  --seed N        the same seed gives the same faults (default: a random one)
  --only FAULT,…  these faults only: ${allFaults.map(({ name }) => name).join(' ')}
                  "lasting" stands for all from ${faultsNamed('lasting')[0]?.name} on. Without --only, they need 10 minutes or more
  --mirror        also read a mirror that is 150 ms away
  --release FILE  the archive of another release
  --keep          use the lab that is up, if there is one, and leave it up
  --round N       only this round of the drill that the other options give

Example: scripts/drill --nodes 1 --minutes 5 --only power-all,full-disks
`;

function readOptions() {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    options: {
      nodes: text,
      minutes: text,
      seed: text,
      only: text,
      release: text,
      round: text,
      arbiter: flag,
      absent: flag,
      keep: flag,
      mirror: flag,
      json: flag,
      help: flag,
    },
  });
  const whole = (name: 'nodes' | 'minutes' | 'seed' | 'round', usual: number): number => {
    if (/^\d{1,9}$/.test(values[name] ?? '0')) return Number(values[name] ?? usual);
    throw new Error(`--${name} takes a whole number`);
  };
  const nodes = whole('nodes', 3);
  // A lab has nine hosts, and a mirror takes one.
  if (nodes !== 1 && (nodes < 3 || nodes > 8)) throw new Error('--nodes takes 1, or 3 to 8');
  if (values.arbiter && nodes < 3) throw new Error('--arbiter needs three nodes or more');
  if (values.absent && nodes < 3) throw new Error('--absent needs three nodes or more');
  const round = values.round === undefined ? undefined : whole('round', 1);
  if (round === 0) throw new Error('--round counts from 1');
  const only = values.only === undefined ? null : faultsNamed(...values.only.split(','));
  const among = (only ?? allFaults).filter((fault) => suitsShape(fault, { ...values, nodes }));
  if (among.length === 0)
    throw new Error('these faults need three nodes, no arbiter, no absent node, or no mirror');
  const [minutes, seed] = [whole('minutes', 10), whole('seed', randomInt(1_000_000))];
  return { ...values, nodes, minutes, seed, round, among, areChosen: only !== null };
}

const log = (line: string): void => void process.stderr.write(`${line}\n`);

async function main(options: ReturnType<typeof readOptions>): Promise<number> {
  const { nodes, seed, arbiter, round, keep } = options;
  const { LAB_DIR: dir = '/var/tmp/krillmanager-lab-drill', LAB_NET, LAB_NET6 } = process.env;
  const cluster = new Cluster({ dir, net: LAB_NET ?? '10.89.0', net6: LAB_NET6 ?? 'fd89::' });
  cluster.release = options.release ?? null;
  const hosts = Array.from({ length: nodes }, (_, at): LabHost => `h${at + 1}`);
  if (!keep || (await cluster.lab.status()).hosts.length === 0) {
    log(`Forming a cluster of ${nodes} in ${dir}, for seed ${seed} …`);
    const storage = arbiter ? `storage: { arbiter: ${cluster.ip(arbiterHost)} }\n` : '';
    await cluster.form(hosts, `${smallTestbed.configuration}${storage}`);
  } else if (options.absent) await cluster.lab.up(nodes);
  log('Waiting until the cluster is healthy, with complete bricks …');
  const status = await cluster.awaitWhole();
  if (status.nodes.length !== nodes || (await cluster.hasArbiter()) !== (arbiter === true))
    throw new Error(`the cluster in ${dir} has another shape: leave out --keep to replace it`);
  const absent = options.absent ? absentHostFor(seed) : undefined;
  const history = new History(
    `${seed}-on-${nodes}${arbiter ? '-arbiter' : ''}${absent ? '-absent' : ''}${round ? `-round-${round}` : ''}`,
  );
  const mirrors: readonly LabHost[] = options.mirror ? [`h${nodes + 1}`] : [];
  await cluster.lab.up(nodes + mirrors.length);
  const drill = await Drill.open(cluster, hosts, seed, history, { mirrors, absent });
  log(`The drill begins. Each round gets a line when it ends. The history is in ${history.file}`);
  const early = new AbortController();
  process.on('SIGTERM', () => early.abort());
  const result = await runDrill(drill, { ...options, log, stop: early.signal }).finally(() =>
    drill.close(),
  );
  process.stdout.write(options.json ? `${JSON.stringify(result)}\n` : describeDrill(result));
  if (result.ok && !keep) await cluster.lab.down();
  else log(`  The lab is up: LAB_DIR=${dir} scripts/lab status`);
  return result.ok ? 0 : 1;
}

let options: ReturnType<typeof readOptions> | undefined;
try {
  options = readOptions();
  if (options.help) process.stdout.write(usage);
  else process.exitCode = await main(options);
} catch (error) {
  log(`✗ ${messageOf(error)}${options ? '' : '\n  see "scripts/drill --help"'}`);
  process.exitCode = options ? 1 : 2;
}
