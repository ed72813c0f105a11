/**
 * The time of each command on three nodes, and its longest silence on a terminal. The small cluster has
 * 10 CAs of 10 ROAs. The large one has 100, ten of them with 1,000 commands, and 10,000 ROAs of one AS.
 *
 * Usage, as root after scripts/build: node bench/commands.ts [--only PATTERN] [small] [large]
 */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { minuteMs } from '../packages/core/src/index.ts';
import { awaitAgentsJobs, awaitWhole, cluster, form, lab } from './timed-cluster.ts';

const sizes = {
  small: { registry: { cas: 10, roas: 10 }, roasOfOneAs: 10 },
  large: { registry: { cas: 100, roas: 10, commands: 10_000 }, roasOfOneAs: 10_000 },
};

const agent = 'curl -fsS -o /dev/null localhost:9655';
/** In this order: later ones use the files of earlier ones. */
const commands: readonly string[] = [
  'krillmanager version',
  'krillmanager status',
  `${agent}/metrics`,
  `${agent}/metrics/krill`,
  `${agent}/ready`,
  'krillmanager certs',
  'krillmanager probe',
  'krillmanager publishers',
  'krillmanager events',
  'krillmanager logs nginx',
  'krillmanager roas export >all.csv',
  'krillmanager roas apply --dry-run all.csv',
  'krillmanager roas apply --yes one-more.csv',
  'krillmanager roas history 10.0.0.0/24',
  'krillmanager aspas export',
  'krillmanager users list',
  'krillc list',
  'krillc roas list --ca testbed',
  'krillc history commands --ca benchmark-0',
  'krillmanager audit',
  'krillmanager report --yes report.tgz',
  'krillmanager backup --yes backup.tgz',
  'krillmanager backup list',
  'krillmanager backup verify backup.tgz',
  'krillmanager roas export --from backup.tgz',
  'krillmanager compare-copies --yes',
  'krillmanager init --dry-run',
  'krillmanager restart nginx',
  'krillmanager restart krill',
  `krillmanager drain --yes ${cluster.ip('h2')}`,
  `krillmanager undrain --yes ${cluster.ip('h2')}`,
  'krillmanager restore --yes backup.tgz',
  'krillmanager reissue --yes',
];

const { values, positionals } = parseArgs({
  options: { only: { type: 'string', default: '' } },
  allowPositionals: true,
});
const patient = { timeoutMs: 30 * minuteMs };
const timer = readFileSync(new URL('commands.d/time-command.sh', import.meta.url), 'utf8');

async function writeRoaFile(name: string, count: number): Promise<void> {
  const rows = Array.from(
    { length: count },
    (_, number) => `testbed,64496,100.${64 + (number >> 7)}.${(number % 128) * 2}.0/24,24\n`,
  );
  await lab.sh('h1', `cat >/root/${name}`, { stdin: `ca,asn,prefix,max_length\n${rows.join('')}` });
}

for (const name of positionals.length > 0 ? positionals : Object.keys(sizes)) {
  if (name !== 'small' && name !== 'large') throw new Error(`${name}: wanted small or large`);
  const { registry, roasOfOneAs } = sizes[name];
  await form({ ...registry, roundTripMs: 0 });
  await writeRoaFile('one-as.csv', roasOfOneAs);
  await writeRoaFile('one-more.csv', roasOfOneAs + 1);
  await lab.sh('h1', 'krillmanager roas apply --yes /root/one-as.csv', patient);
  await awaitWhole();
  // Otherwise the agents would make their first backups among the commands.
  for (const host of ['h1', 'h2'] as const) await lab.sh(host, 'krillmanager backup', patient);
  await awaitAgentsJobs();
  console.log(`${name}: seconds, longest silence, exit code, load`);
  for (const command of commands.filter((each) => new RegExp(values.only).test(each))) {
    const figures = await lab.exec('h1', ['bash', '-c', timer, '-', command], patient);
    console.log(`${figures.trimEnd()} ${loadavg()[0]?.toFixed(1).padStart(5)}  ${command}`);
  }
}
await lab.down();
