/**
 * What size and latency cost on three nodes. The floor is a Krill alone on a local disk.
 *
 * Usage, as root after scripts/build: node bench/distance.ts [CASxROAS:MS …]   (default: 10x27:20 1000x7:0)
 */
import { loadavg } from 'node:os';
import { objectsOf } from '../packages/e2e/src/scale/put-registry.ts';
import { krillsStart } from './formed-cluster.ts';
import {
  type Case,
  form,
  lab,
  medianOfRoas,
  script,
  timeOfBackup,
  timeOfFailover,
  timesOfRestore,
} from './timed-cluster.ts';

function parseCase(text: string): Case {
  const [cas, roas, roundTripMs = Number.NaN] = text.split(/[x:]/).map(Number);
  if (cas && roas && roundTripMs >= 0) return { cas, roas, roundTripMs };
  throw new Error(`${text}: wanted CASxROAS:MS, such as 10x27:20`);
}

function print(what: string, values: number | readonly number[]): void {
  const figures = [values].flat().map((each) => each.toFixed(1));
  console.log(`  ${what}: ${figures.join(' / ')} s   (load ${loadavg()[0]?.toFixed(1)})`);
}

async function measure(size: Case): Promise<void> {
  console.log(`${objectsOf(size)} objects, ${size.roundTripMs} ms`);
  await form(size);
  print('backup', await timeOfBackup());
  print('ROA → last node', await medianOfRoas(size));
  print("Krill's start", await krillsStart(lab));
  print(
    'floor: ROA / start / tar / cp',
    await script('plain-krill', size, ['unshare', '--net', '--mount']),
  );
  print('failover', await timeOfFailover());
  print('restore: checks / copy / the rest', await timesOfRestore());
}

const given = process.argv.slice(2);
for (const size of (given.length > 0 ? given : ['10x27:20', '1000x7:0']).map(parseCase))
  await measure(size);
await lab.down();
