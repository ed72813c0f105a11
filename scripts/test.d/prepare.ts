// Installs and builds what the chosen suites need. That takes minutes, and no test waits so long.
import { spawnSync } from 'node:child_process';
import { runStep } from './checks.ts';
import { anyNeeds, isInReadme, needsAll, type Suite } from './suites.ts';
import { addUp, type Tally } from './tally.ts';

/** @returns whether it has worked */
export function installTools(suites: readonly Suite[]): boolean {
  const onHosts = suites.filter(({ needs }) => needs.includes('hosts'));
  const purposes = {
    checks: true,
    unit: suites.length > 0,
    local: anyNeeds(suites, 'krill'),
    go: anyNeeds(suites, 'pebble') || anyNeeds(suites, 'syft'),
    browser: anyNeeds(suites, 'browser'),
    faketime: suites.some(({ name }) => ['reissue', 'lifetimes', 'users'].includes(name)),
    hosts: onHosts.length > 0,
    lab: !onHosts.every(isInReadme),
    'all-suites': onHosts.some(needsAll),
  };
  const wanted = Object.entries(purposes).flatMap(([name, isWanted]) => (isWanted ? [name] : []));
  return spawnSync('scripts/bootstrap', wanted, { stdio: 'inherit' }).status === 0;
}

export async function buildFor(suites: readonly Suite[]): Promise<Tally> {
  const builds: (readonly [what: string, program: string, ...words: string[]])[] = [];
  for (const tool of ['pebble', 'syft'] as const)
    if (anyNeeds(suites, tool)) builds.push([tool, 'scripts/go-tool', tool]);
  if (anyNeeds(suites, 'hosts')) builds.push(['the release', 'scripts/build']);
  else if (anyNeeds(suites, 'krill')) {
    const how = process.env['KRILLMANAGER_TRIAL'] === '1' ? [] : ['--optimised'];
    builds.push(['Krill', 'scripts/cargo-tool', ...how, 'krill']);
  }
  if (anyNeeds(suites, 'unpatched')) {
    const onHosts = suites.some(
      ({ needs }) => needs.includes('unpatched') && needs.includes('hosts'),
    );
    const how = onHosts
      ? ['scripts/build', '--output', 'dist/unpatched']
      : ['scripts/cargo-tool', 'krill'];
    // No suite times it.
    builds.push([
      'the unpatched Krill',
      'env',
      'KRILLMANAGER_TRIAL=1',
      'KRILLMANAGER_KRILL=unpatched',
      ...how,
    ]);
  }
  if (anyNeeds(suites, 'routinator'))
    builds.push(['Routinator', 'scripts/cargo-tool', 'routinator']);
  for (const commit of new Set(suites.flatMap(({ releases }) => releases))) {
    builds.push([`release ${commit}`, 'scripts/earlier-release', commit]);
  }
  const tallies: Tally[] = [];
  for (const [what, ...command] of builds)
    tallies.push(await runStep(`build of ${what}`, ...command));
  return addUp(tallies);
}
