/**
 * What size, latency and age cost on three nodes. It measures 5c30b340, this release, and as the floor
 * a Krill alone on a local disk. With COMMANDS, it measures this release again with that much history.
 *
 * Usage, as root after scripts/build: node bench/distance.ts [CASxROAS:MS[+COMMANDS] …]
 * (default: 10x27:20 1000x7:0+100000, which takes an hour)
 */
import { loadavg } from 'node:os';
import { earlierRelease } from '../packages/testkit/src/proof/earlier-releases.ts';
import { objectsOf } from '../packages/testkit/src/registry/put-registry.ts';
import { krillsStart } from './formed-cluster.ts';
import {
  type Case,
  form,
  lab,
  medianOfRoas,
  paceOfReplacement,
  script,
  timeOfBackup,
  timeOfComparison,
  timeOfFailover,
} from './timed-cluster.ts';

const healMinutes = 3;

function parseCase(text: string): Case {
  const [cas, roas, roundTripMs = Number.NaN, commands = 0] = text.split(/[x:+]/).map(Number);
  if (cas && roas && roundTripMs >= 0 && commands >= 0) return { cas, roas, roundTripMs, commands };
  throw new Error(`${text}: wanted CASxROAS:MS[+COMMANDS], such as 10x27:20`);
}

function print(what: string, values: number | readonly number[]): void {
  const figures = [values].flat().map((each) => each.toFixed(1));
  console.log(`  ${what}: ${figures.join(' / ')} s   (load ${loadavg()[0]?.toFixed(1)})`);
}

async function measure(commit: '5c30b340' | null, size: Case, comparesAge: boolean): Promise<void> {
  console.log(
    `${commit ?? 'this release'}: ${objectsOf(size)} objects, ${size.roundTripMs} ms, ${size.commands} more commands`,
  );
  await form(commit && (await earlierRelease(commit, { optimised: true })), size);
  print('backup', await timeOfBackup());
  print('ROA → last node', await medianOfRoas(size));
  print("Krill's start", await krillsStart(lab));
  if (commit === null && size.commands === 0)
    print(
      'floor: ROA / start / tar / cp',
      await script('plain-krill', size, ['unshare', '--net', '--mount']),
    );
  if (comparesAge) {
    print('comparison of the bricks', await timeOfComparison());
    print('failover', await timeOfFailover());
  }
  const restore = await script('restore-copy', size);
  print(`restore: check / copy of ${restore[2]} files`, restore.slice(0, 2));
  if (comparesAge) console.log(`  replacement: ${await paceOfReplacement(healMinutes)}`);
}

const given = process.argv.slice(2);
for (const size of (given.length > 0 ? given : ['10x27:20', '1000x7:0+100000']).map(parseCase)) {
  const comparesAge = size.commands !== 0;
  await measure(null, { ...size, commands: 0 }, comparesAge);
  await measure('5c30b340', { ...size, commands: 0 }, false);
  if (comparesAge) await measure(null, size, true);
}
await lab.down();
