/**
 * The seconds of `roas` on a node and with --server, with 100 CAs. One of them has 10,000 ROAs of 40
 * ASes, and 10,000 past changes. The client is the one that npm installs, which runs from its sources.
 *
 * Usage, as root: node bench/roas.ts [RUNS]
 * It replaces the CAs of the cluster that scripts/quickstart formed in the lab of LAB_DIR, LAB_NET and LAB_NET6.
 */
import { loadavg } from 'node:os';
import { minuteMs, onVolume, paths } from '../packages/core/src/index.ts';
import { putRegistry } from '../packages/e2e/src/scale/put-registry.ts';
import { inLabHost, Lab, labPlaceFromEnvironment } from '../packages/testkit/src/lab.ts';
import { percentile } from './formed-cluster.ts';

const runs = Number(process.argv[2] ?? 5);
const lab = new Lab(labPlaceFromEnvironment(process.env));
const shell = (lines: string, stdin = '') =>
  lab.sh('h1', `cd /root; ${lines}`, { timeoutMs: 10 * minuteMs, stdin });

const client = [process.execPath, `${import.meta.dirname}/../bin/krillmanager.js`].map(inLabHost);
const server = `--server https://krill.lab --ca-file ${paths.volume}/${onVolume.tlsCa} --token-file ${paths.volume}/${onVolume.krillToken}`;
const onNode = (words: string): string => `krillmanager roas ${words}`;
const withServer = (words: string): string => `${client.join(' ')} roas ${words} ${server}`;

/** The commands take turns, so that a change of the machine's load affects all alike. */
async function compare(commands: Readonly<Record<string, string>>): Promise<void> {
  const results = new Map<string, { wall: number; cpu: number }[]>();
  for (let run = 0; run < runs; run += 1) {
    for (const [name, command] of Object.entries(commands)) {
      const timed = `TIMEFORMAT="%R %U %S"; { time ${command} >output 2>&3; } 3>&2 2>&1`;
      const [wall = 0, user = 0, system = 0] = (await shell(`bash -c '${timed}'`))
        .split(' ')
        .map(Number);
      results.getOrInsert(name, []).push({ wall, cpu: user + system });
    }
  }
  for (const [name, times] of results) {
    const [walls, cpus] = [times.map(({ wall }) => wall), times.map(({ cpu }) => cpu)];
    const figures = [
      percentile(walls, 50),
      Math.min(...walls),
      percentile(cpus, 50),
      loadavg()[0] ?? 0,
    ];
    console.log(`${figures.map((each) => each.toFixed(2).padStart(6)).join(' ')}  ${name}`);
  }
}

await putRegistry(lab, { cas: 100, roas: 10, commands: 10_000, oldCas: 1 });
const rows = Array.from(
  { length: 10_000 },
  (_, number) => `benchmark-0,${64_512 + (number % 40)},10.0.0.${Math.floor(number / 40)}/32,32\n`,
);
await shell('cat >large.csv', `ca,asn,prefix,max_length\n${rows.join('')}`);
// Each has an origin of the file. Most are covered by no ROA.
const routes = Array.from(
  { length: 100_000 },
  (_, number) =>
    `${64_512 + (number % 40)},10.${number >> 16}.${(number >> 8) & 255}.${number & 255}/32\n`,
);
await shell('cat >routes.csv', `asn,prefix\n${routes.join('')}`);
await shell(`${onNode('apply large.csv --yes --allow-removal')} >output
  { cat large.csv; echo benchmark-0,64512,10.0.0.255/32,32; } >one-more.csv
  ${onNode('export')} >all.csv`);

// The agents' audit and backups of the new data would share the cores with the commands.
for (const host of ['h1', 'h2', 'h3'] as const)
  await lab.sh(host, "while pgrep -f 'krillmanager jo[b]'; do sleep 1; done", {
    timeoutMs: 10 * minuteMs,
  });

console.log(`${runs} runs: median and least seconds, median CPU seconds of the command, load`);
await compare({
  'history of a prefix that each past change covers': onNode('history 10.0.0.7/32'),
  'history of a prefix without changes': onNode('history 192.0.2.0/24'),
  'export of all CAs': onNode('export'),
  'apply --dry-run of all CAs': onNode('apply all.csv --dry-run'),
  'apply --dry-run of one more ROA': onNode('apply one-more.csv --dry-run'),
  'the same with 100,000 routes': onNode('apply one-more.csv --dry-run --routes routes.csv'),
  'the same with --base': onNode('apply one-more.csv --dry-run --base large.csv'),
});
await compare({
  'apply of one more ROA': onNode('apply one-more.csv --yes'),
  'apply --server of one less': withServer('apply large.csv --yes'),
  'apply --server of one more': withServer('apply one-more.csv --yes'),
  'apply of one less': onNode('apply large.csv --yes'),
});
await compare({ 'history --server of a prefix': withServer('history 10.0.0.7/32') });
