import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { runCheck } from './checks.ts';
import { choose, type Plan } from './choose.ts';
import { cleanCommit, findCommit } from './git.ts';
import { expectedMinutes, runInLanes } from './lanes.ts';
import { isForRelease, type Options, parseOptions, Refusal } from './options.ts';
import { buildFor, installTools } from './prepare.ts';
import { print, seconds } from './print.ts';
import { readProofs, releaseTable, remember } from './proofs.ts';
import { earlierPass, runSuite } from './run-suite.ts';
import { anyNeeds, outsideSample, readSuites, type Suite } from './suites.ts';
import { addUp, nothing, report, type Tally } from './tally.ts';
import { seedOf } from './turns.ts';

const checkMinutes = 1;

function describePlan({ checks, suites, skipped }: Plan): string {
  const minutes = expectedMinutes(suites) + (checks.length > 0 ? checkMinutes : 0);
  return [
    ...checks,
    ...suites.map(
      ({ name, minutes, why }) => `${name.padEnd(20)}${`${minutes}`.padStart(2)} min  ${why}`,
    ),
    ...skipped.map((line) => `! skipped ${line}`),
    `About ${Math.ceil(minutes)} min on two cores, with warm caches`,
  ].join('\n');
}

/** The suites, the builds and scripts/bootstrap read these variables. */
function setEnvironment(options: Options, suites: readonly Suite[]): void {
  const { scope } = options;
  const { env } = process;
  const head = findCommit('HEAD');
  env['KRILLMANAGER_SEED'] ??= String(head === null ? 0 : seedOf(head));
  if (scope === 'full') env['KRILLMANAGER_FULL'] = '1';
  if (isForRelease(options) || scope === 'turn') env['KRILLMANAGER_ALL'] = '1';
  // The others share their Krill with the quickstart.
  const isOptimised = isForRelease(options) || anyNeeds(suites, 'optimised');
  if (isOptimised) delete env['KRILLMANAGER_TRIAL'];
  else env['KRILLMANAGER_TRIAL'] = '1';
}

/** @param commit what the results stand for; null if the working tree has other code */
async function runSuites(
  options: Options,
  suites: readonly Suite[],
  commit: string | null,
): Promise<Tally> {
  const { scope, named, resumes } = options;
  // Logs and results stay until the next run with the same options. A release keeps them all.
  const name = isForRelease(options) ? scope : [scope, ...named].join('-').slice(0, 200);
  const results = `dist/test-results/${name}`;
  if (!resumes && !isForRelease(options)) rmSync(results, { recursive: true, force: true });
  mkdirSync(results, { recursive: true });
  const tallies: Tally[] = [];
  await runInLanes(suites, availableParallelism(), async (suite, givesWay) => {
    const earlier = resumes ? earlierPass(suite, results) : null;
    if (earlier !== null) {
      print(`✓ ${suite.name}: in the earlier run`);
      tallies.push(earlier);
      return;
    }
    const began = seconds();
    const isSampled = scope === 'readme' && named.length === 0;
    const omittedFiles = isSampled
      ? outsideSample(suite, Number(process.env['KRILLMANAGER_SEED']))
      : [];
    const isLive = suites.length === 1;
    const tally = await runSuite(suite, { results, givesWay, isLive, omittedFiles });
    tallies.push(tally);
    if (omittedFiles.length > 0) {
      const line = `${omittedFiles.length} long files of ${suite.name}: "scripts/test ${suite.name}" runs all`;
      tallies.push({ ...nothing, skipped: [line] });
    }
    if (!isForRelease(options)) return;
    const [hasPassed, isFull] = [tally.failures.length === 0, scope === 'full'];
    const proof = { commit, hasPassed, isFull, minutes: seconds(began) / 60 };
    remember(suite.name, proof);
  });
  return addUp(tallies);
}

async function runPlan(options: Options, { checks, suites, skipped }: Plan): Promise<Tally> {
  // A commit during the run must not get the results of the code that was built before it.
  const commit = cleanCommit();
  setEnvironment(options, suites);
  if (!installTools(suites)) return { ...nothing, failures: ['bootstrap failed'] };
  const [built, ...checked] = await Promise.all([buildFor(suites), ...checks.map(runCheck)]);
  if (built.failures.length > 0) {
    print('no suite runs, because a build has failed');
    return addUp([...checked, built]);
  }
  print(`KRILLMANAGER_SEED=${process.env['KRILLMANAGER_SEED']}`);
  return addUp([
    { ...nothing, skipped },
    ...checked,
    built,
    await runSuites(options, suites, commit),
  ]);
}

function whyNoHosts(): string | null {
  const { status, stdout } = spawnSync('scripts/lab', ['check'], { encoding: 'utf8' });
  return status === 0 ? null : stdout.trim();
}

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2), process.env);
  const table = readSuites();
  const machine = {
    isRoot: process.getuid?.() === 0,
    whyNoHosts: whyNoHosts(),
    hasKrillClone: Boolean(process.env['KRILLMANAGER_KRILL_CLONE']),
  };
  const plan = choose(options, table, readProofs(), machine);
  console.log(describePlan(plan));
  const tally = options.isDry ? null : await runPlan(options, plan);
  if (isForRelease(options)) console.log(`\n${releaseTable(table, readProofs())}\n`);
  if (tally === null) return 0;
  print('done');
  console.log(report(tally));
  return tally.failures.length === 0 ? 0 : 1;
}

process.exitCode = await main().catch((error: unknown) => {
  if (!(error instanceof Refusal)) throw error;
  if (error.exitCode === 2) console.error(`✗ ${error.message}`);
  else console.log(report({ ...nothing, failures: [error.message] }));
  return error.exitCode;
});
