import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { print, seconds } from './print.ts';
import { manualFiles, needsAll, type Suite, unitFiles } from './suites.ts';
import { readTally, type Tally } from './tally.ts';

interface Conditions {
  /** The directory for its log and its results. */
  readonly results: string;
  readonly givesWay: boolean;
  /** Jest's output is shown as it comes. Otherwise it is only shown if the suite fails. */
  readonly isLive: boolean;
  /** Files of `unit` that do not run. */
  readonly omittedFiles: readonly string[];
}

/** The result of an earlier run with the same options, if it has passed there. */
export function earlierPass({ name }: Suite, results: string): Tally | null {
  const file = `${results}/${name}.json`;
  const tally = existsSync(file) ? readTally(name, file) : null;
  return tally?.failures.length === 0 ? tally : null;
}

export async function runSuite(suite: Suite, conditions: Conditions): Promise<Tally> {
  const { name } = suite;
  const [log, file] = [`${conditions.results}/${name}.log`, `${conditions.results}/${name}.json`];
  const began = seconds();
  rmSync(file, { force: true });
  print(`${name} … (${log})`);
  await runJest(suite, log, file, conditions);
  const tally = readTally(name, file);
  const hasPassed = tally.failures.length === 0;
  if (!hasPassed && !conditions.isLive) {
    console.log(readFileSync(log, 'utf8').replaceAll(/^PASS .*\n/gm, ''));
  }
  // A run that hits a time limit never reaches its report.
  for (const line of tally.failures) console.log(`✗ ${line}`);
  print(`${hasPassed ? '✓' : '✗'} ${name}: ${seconds(began)} s`);
  return tally;
}

function filesOf({ name, file }: Suite, { omittedFiles }: Conditions): readonly string[] {
  if (file !== null) return [file];
  return name === 'manual'
    ? manualFiles()
    : unitFiles().filter((each) => !omittedFiles.includes(each));
}

async function runJest(suite: Suite, log: string, results: string, conditions: Conditions) {
  const command = [
    ...['-n', conditions.givesWay ? '5' : '0', process.execPath, 'node_modules/jest/bin/jest.js'],
    // A process that a test has left must not block the run.
    ...['--forceExit', '--json', `--outputFile=${results}`],
    // Many unit tests wait, and would leave a core idle.
    ...(suite.name === 'unit' ? [`--maxWorkers=${availableParallelism() + 2}`] : []),
    ...['--runTestsByPath', ...filesOf(suite, conditions)],
  ];
  const env = {
    ...process.env,
    NODE_OPTIONS: '--experimental-vm-modules --disable-warning=ExperimentalWarning',
    KRILLMANAGER_LAB: suite.file === null ? '0' : '1',
    ...(needsAll(suite) && { KRILLMANAGER_ALL: '1' }),
    // `krillmanager` would refuse it as a misspelt setting.
    ...(!suite.needs.includes('clone') && { KRILLMANAGER_KRILL_CLONE: undefined }),
  };
  // A file and no pipe, because such a process would keep a pipe open.
  await using output = await open(log, 'w');
  const jest = spawn('nice', command, { env, stdio: ['ignore', output.fd, output.fd] });
  const follow = ['--lines=+1', '--follow', '--sleep-interval=0.2', `--pid=${jest.pid}`, log];
  const shown = conditions.isLive ? [spawn('tail', follow, { stdio: 'inherit' })] : [];
  await Promise.all([jest, ...shown].map((child) => once(child, 'exit')));
}
