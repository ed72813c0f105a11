/**
 * What five years of history cost: the same work on three nodes, without and with that many more commands.
 *
 * Usage, as root after scripts/build: node bench/old-cluster.ts [CASxROAS+COMMANDS]   (default: 1000x7+100000)
 */
import { loadavg } from 'node:os';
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

const given = process.argv[2] ?? '1000x7+100000';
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
print('restore: checks / copy / the rest', ...(await timesOfRestore()));
await lab.down();
