/**
 * What five years of history cost: the same work on three nodes, without and with that many more commands.
 *
 * Usage, as root after scripts/build: node bench/old-cluster.ts [--writes N] [CASxROAS+COMMANDS]   (default: 1000x7+100000)
 *   --writes  also replaces a server that has missed N writes
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import {
  awaitAgentsJobs,
  awaitWhole,
  form,
  lab,
  timeOfBackup,
  timeOfComparison,
  timeOfReplacement,
  timesOfRestore,
} from './timed-cluster.ts';

const { values, positionals } = parseArgs({
  options: { writes: { type: 'string', default: '0' } },
  allowPositionals: true,
});
if (!/^\d+$/.test(values.writes)) throw new Error(`--writes ${values.writes}: wanted a number`);
const writes = Number(values.writes);
const given = positionals[0] ?? '1000x7+100000';
const [cas, roas, commands] = given.split(/[x+]/).map(Number);
if (!cas || !roas || !commands) throw new Error(`${given}: wanted CASxROAS+COMMANDS`);
const size = { cas, roas, roundTripMs: 0 };

function print(what: string, ...seconds: readonly number[]): void {
  const figures = seconds.map((each) => each.toFixed(1)).join(' / ');
  console.log(`  ${what}: ${figures} s   (load ${loadavg()[0]?.toFixed(1)})`);
}

async function measure(title: string): Promise<void> {
  console.log(title);
  await awaitWhole();
  await awaitAgentsJobs();
  print('backup', await timeOfBackup());
  print('daily comparison', await timeOfComparison());
}

await form(size);
await measure(`new: ${cas} CAs`);
print('restore: checks / copy / the rest', ...(await timesOfRestore()));
await form({ ...size, commands });
await measure(`old: ${commands} more commands`);
print('a new brick: init / complete / floor: tar pipe', ...(await timeOfReplacement()));
if (writes > 0) print(`the same after ${writes} writes`, ...(await timeOfReplacement(writes)));
print('restore: checks / copy / the rest', ...(await timesOfRestore()));
await lab.down();
