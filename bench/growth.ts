/**
 * The time in which `init` grows one server with 100 CAs to three, its long steps, and the floor: a tar pipe of its brick.
 *
 * Usage, as root after scripts/build: node bench/growth.ts [COMMANDS]   (of history; default: 6000)
 */
import { loadavg } from 'node:os';
import { minuteMs, paths } from '../packages/core/src/index.ts';
import { secondsOf } from './formed-cluster.ts';
import { awaitWhole, cluster, form, lab, timeOfTarPipe } from './timed-cluster.ts';

const patient = { timeoutMs: 60 * minuteMs };
const slaves = ['h2', 'h3'] as const;

await form({ cas: 100, roas: 10, commands: Number(process.argv[2] ?? 6000), roundTripMs: 0 }, [
  'h1',
]);
await lab.sh('h1', `rm -r ${paths.volume}/krill/data-before`, patient);
await lab.up(3);
for (const host of slaves) await cluster.prepareSlave(host);
for (const host of slaves) await lab.sh(host, 'open-cluster-ports');
const files = await lab.sh('h1', `find ${paths.brick}/krill -type f | wc -l`);

const seconds = await secondsOf(async () => {
  const { code, stderr } = await lab.tryExec('h1', cluster.initArgv(slaves, ['--yes']), patient);
  if (code !== 0) throw new Error(stderr);
  console.log(stderr.match(/^.*✓.*\((\d{2,}\.\d s|\d+ min.*)\)$/gm)?.join('\n'));
  await awaitWhole();
});
const floor = await timeOfTarPipe();
console.log(`${files.trim()} files, load ${loadavg()[0]?.toFixed(1)}`);
console.log(
  `until all three bricks are complete: ${seconds.toFixed(0)} s; floor: ${floor.toFixed(1)} s`,
);
await lab.down();
