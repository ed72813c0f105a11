/**
 * What a fortnight without one of three nodes costs: the survivors' CPU time, and the time of its return.
 * The backlog is written directly into the bricks. Its default size is that of a registry.
 *
 * Usage, as root after scripts/build: node bench/absence.ts [FILES+NAMES]   (default: 9000+700000)
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { backlogOf } from '../packages/e2e/src/absent/backlog.ts';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { secondsOf } from './formed-cluster.ts';
import { awaitWhole, cluster, form, lab, timeOfReplacement } from './timed-cluster.ts';

const given = process.argv[2] ?? '9000+700000';
const [files, names] = given.split('+').map(Number);
if (!files || !names || files < 300 || names < 3000)
  throw new Error(`${given}: wanted FILES+NAMES, at least 300+3000`);

const print = (what: string, figure: number, unit: string): void =>
  console.log(`${what}: ${figure.toFixed(0)} ${unit}   (load ${loadavg()[0]?.toFixed(1)})`);

const survivorsOf = (dead: LabHost): readonly LabHost[] => ['h1', dead === 'h2' ? 'h3' : 'h2'];
const addBacklog = (dead: LabHost) =>
  backlogOf(cluster, dead, survivorsOf(dead)).add({ files, names });

/** @param pids a shell word. @returns their CPU seconds on these hosts, with their ended children */
async function cpuSeconds(hosts: readonly LabHost[], pids = '[0-9]*'): Promise<number> {
  const script = `cd /proc; for pid in ${pids}; do echo $pid/stat; done | xargs cat 2>/dev/null |
    sed 's/.*) //' | awk '{ ticks += $12 + $13 + $14 + $15 } END { print ticks / 100 }'`;
  const outputs = await Promise.all(hosts.map((host) => lab.sh(host, script)));
  return outputs.reduce((sum, output) => sum + Number(output), 0);
}

async function idlePercent(hosts: readonly LabHost[]): Promise<number> {
  const before = await cpuSeconds(hosts);
  await sleep(30_000);
  return ((await cpuSeconds(hosts)) - before) / 0.3;
}

/** The CPU seconds of bricks and self-heal daemons for one sweep. It ends when the daemons rest. */
async function costOfSweep(hosts: readonly LabHost[]): Promise<number> {
  const daemons = '$(cat /run/gluster/shd/*/*.pid)';
  const withBricks = `${daemons} $(pgrep -x glusterfsd)`;
  const before = await cpuSeconds(hosts, withBricks);
  // It fails because of the dead node, but starts the sweeps.
  await lab.tryExec('h1', ['gluster', 'volume', 'heal', 'krillmanager']);
  for (let last = 0, now = 1; now - last > 0.1;) {
    last = await cpuSeconds(hosts, daemons);
    await sleep(4000);
    now = await cpuSeconds(hosts, daemons);
  }
  return (await cpuSeconds(hosts, withBricks)) - before;
}

try {
  await form({ cas: 2, roas: 5, roundTripMs: 0 });
  const dead = (await awaitWhole()).krill.node === cluster.ip('h2') ? 'h3' : 'h2';
  const survivors = survivorsOf(dead);
  await lab.kill(dead);
  await sleep(30_000);
  print('both survivors, just after the loss', await idlePercent(survivors), '% of a core');
  await addBacklog(dead);
  print(`their hourly sweep of ${files} files`, await costOfSweep(survivors), 's of CPU time');
  print('between two sweeps', await idlePercent(survivors), '% of a core');
  await lab.boot(dead);
  print(`the return after ${names} names, until complete`, await secondsOf(awaitWhole), 's');
  await lab.exec('h1', ['krillmanager', 'compare-copies', '--dry-run']);
  const [, blank = Number.NaN] = await timeOfReplacement(0, addBacklog);
  print('a blank server after the same absence, until complete', blank, 's');
} finally {
  await lab.down();
}
