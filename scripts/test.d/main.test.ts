import { beforeEach, describe, expect, test } from '@jest/globals';
import { isProcessRunning } from '../../packages/host/src/system/is-process-running.ts';
import { waitUntil } from '../../packages/testkit/src/until.ts';
import { scratchClone } from './scratch-clone.ts';

let clone: ReturnType<typeof scratchClone>;

beforeEach(() => {
  clone = scratchClone();
});

/** The suites of a dry run, each with its reason. */
const reasons = (line: string): Record<string, string> =>
  Object.fromEntries(
    [
      ...clone.run(`scripts/test --dry-run ${line}`).said.matchAll(/^(\S+) +\d+ min {2}(.*)$/gm),
    ].map((match) => match.slice(1)),
  );
const chosen = (line: string): string => Object.keys(reasons(line)).join(' ');

test.each([
  ['', 'unit cluster'],
  ['--ci', 'unit cluster manual audit drill scale vm'],
  ['--all', 'unit cluster manual audit drill scale vm'],
  ['--full --ci', 'unit cluster manual audit drill scale vm'],
  ['lab', 'cluster audit drill'],
  ['--full scale lint', 'scale'],
])('"scripts/test %s" runs %s', (line, wanted) => {
  expect(chosen(line)).toBe(wanted);
});

test.each(['nosuch', '--since nosuch', '--since HEAD drill', '--fast'])('%s is refused', (line) => {
  expect(clone.run(`scripts/test ${line}`)).toEqual({
    status: 2,
    said: expect.stringMatching(/^✗ .*\n {2}see /),
  });
});

test("only the README's command leaves out long files, and says so", () => {
  const row = '{ needs: [], minutes: 1, proves: u, longFiles: ["packages/a/src/{a,b}"] }';
  clone.write('scripts/test.d/suites.yaml', `unit: ${row}`);
  for (const name of ['a', 'b', 'short']) clone.write(`packages/a/src/${name}.test.ts`, '');
  const output = (line: string) =>
    clone.run(`scripts/test ${line}`, { KRILLMANAGER_SEED: '3' }).said;
  expect(output('')).toMatch(/Jest has the files b short\n.*! skipped: 1 long files of unit/s);
  for (const line of ['unit', '--since HEAD']) expect(output(line)).toContain('files a b short\n');
});

test('without hosts, the rest runs, and a run for proof fails before it installs anything', () => {
  clone.write('scripts/lab', '#!/bin/sh\necho they need root; exit 1');
  clone.write('scripts/bootstrap', '#!/bin/sh\n[ "$*" = workspace ] || echo installing');
  expect(clone.run('scripts/test --dry-run').said).toMatch(
    /^unit .*\naudit .*\n! skipped for lack of hosts \(they need root\): cluster$/m,
  );
  for (const line of ['scripts/test --ci', '.ci/run']) {
    expect(clone.run(line)).toEqual({
      status: 1,
      said: expect.stringMatching(/^✗ .*they need root.*\n0 passed, 1 failed$/s),
    });
  }
});

test('without hosts, only the marked suites replace the cluster', () => {
  clone.write('scripts/lab', '#!/bin/sh\nexit 1');
  clone.commit({
    'scripts/test.d/suites.yaml': '\nlong: { needs: [krill], minutes: 9, proves: l }',
  });
  expect(chosen('')).toBe('unit audit');
});

test('a run for proof fails without the history that a suite needs', () => {
  const row = '{ needs: [], releases: ["9f153c8f"], minutes: 1, proves: u }';
  clone.write('scripts/test.d/suites.yaml', `drill: ${row}`);
  expect(clone.run('scripts/test --ci')).toEqual({
    status: 1,
    said: expect.stringContaining('git fetch --unshallow'),
  });
});

describe('--since', () => {
  test('takes the suites that a path selects, also by an import or by a file that is gone', () => {
    const first = clone.commit({
      'packages/a/src/chain.ts': 'export {};\n',
      'packages/a/src/scale.full.lab.test.ts': "import { a } from './load.ts';\n",
      'packages/a/src/load.ts': "export { a } from '../size.ts';\n",
    });
    clone.git('mv', 'packages/a/src/chain.ts', 'packages/a/unused.ts');
    clone.commit();
    clone.write('packages/a/size.ts', '');
    expect(reasons(`--since ${first}`)).toEqual({
      unit: 'packages/a/src/chain.ts and 2 more',
      cluster: 'packages/a/src/chain.ts and 2 more',
      audit: 'packages/a/src/chain.ts',
      scale: 'packages/a/size.ts',
    });
    expect(clone.run(`scripts/test --dry-run --since ${first}`).said).toContain('About 15 min');
  });

  test("follows an import by name into test helpers, but not into another package's product", () => {
    clone.commit({
      'packages/a/src/scale.full.lab.test.ts': ['testkit/lab', 'b/testing/stage', 'b/product']
        .map((path) => `export * from '@krillmanager/${path}';\n`)
        .join(''),
    });
    clone.write('packages/b/src/product.ts', '');
    clone.commit();
    expect(chosen('--since HEAD~1')).toBe('unit cluster');
    for (const helper of ['packages/testkit/src/lab.ts', 'packages/b/src/testing/stage.ts']) {
      clone.write(helper, '');
      clone.commit();
      expect(chosen('--since HEAD~1')).toBe('unit cluster scale');
    }
  });

  test.each([
    ['packages/a/src/unlisted.ts', 'unit cluster audit drill scale vm'],
    ['packages/b/src/unlisted.ts', 'unit cluster first second'],
    ['packages/b/src/first.ts', 'unit cluster first'],
  ])("takes a package's suites only for a file that none lists: %s", (path, suites) => {
    const row = (name: string) =>
      `\n${name}: { needs: [], minutes: 1, proves: p, paths: [packages/b/src/${name}] }`;
    clone.commit({ 'scripts/test.d/suites.yaml': row('first') + row('second') });
    clone.write(path, '');
    expect(chosen('--since HEAD')).toBe(suites);
  });

  test('takes no other suite for a unit test or its helper', () => {
    clone.write('packages/a/src/chain.test.ts', '');
    clone.write('packages/a/src/testing/stage.ts', '');
    expect(chosen('--since HEAD')).toBe('unit cluster');
  });

  test('takes only the tests of documents for prose, and a suite for the code that it runs', () => {
    clone.commit({ 'docs/dev/drill.md': 'More words.\n' });
    expect(chosen('--since HEAD~1')).toBe('manual');
    clone.commit({ 'docs/dev/drill.md': '```sh\nscripts/drill\n```\n' });
    expect(chosen('--since HEAD~1')).toBe('manual drill');
  });
});

test("CI runs the README's tests, and the commit chooses the others and the seed", () => {
  const turn = () => {
    const seed = Number.parseInt(clone.commit().slice(0, 6), 16);
    return { seed, ...clone.run('.ci/run', { FAILS: 'audit' }) };
  };
  const [last, first, second] = [turn(), turn(), turn()];
  expect(last.said).toMatch(/turn 3 of 3.*Jest has unit .*\nJest runs every case/s);
  expect(clone.run('scripts/test unit').said).not.toContain('every case');
  expect(first.said).toContain(`Jest has drill with seed ${first.seed} and trial 1`);
  expect(first.said).toMatch(/\n8 passed, 0 failed\ndrill .*\n10 passed, 0 failed$/s);
  expect(second.said).toMatch(/✓ scale.*\n10 passed, 1 failed$/s);
  expect([first.status, second.status]).toEqual([0, 1]);
});

test('CI skips a suite that lacks the clone of Krill and says so, but a release does not', () => {
  clone.commit({
    'scripts/test.d/suites.yaml': '\ntheirs: { needs: [clone], minutes: 1, proves: t }',
    'packages/a/src/theirs.lab.test.ts': '',
  });
  // The next commit has its turn.
  clone.commit();
  for (const [line, status] of Object.entries({ '--turn': 0, '--ci': 0, '--all': 1, theirs: 1 })) {
    const output = expect.stringContaining('set KRILLMANAGER_KRILL_CLONE');
    expect({ line, ...clone.run(`scripts/test ${line}`) }).toEqual({ line, status, said: output });
  }
  const variables = { KRILLMANAGER_KRILL_CLONE: '.' };
  expect(clone.run('scripts/test theirs', variables).said).toMatch(/has the clone.*✓ theirs/s);
  expect(clone.run('scripts/test unit', variables).said).not.toContain('has the clone');
});

test('CI fails in a shallow clone, which would always get the same turn', () => {
  clone.write('.git/shallow', `${clone.commit()}\n`);
  expect(clone.run('.ci/run').said).toMatch(/git fetch --unshallow.*\n8 passed, 1 failed$/s);
});

test('CI counts a run that is killed as failed', () => {
  clone.write('scripts/test', '#!/bin/sh\nkill -9 $$');
  expect(clone.run('.ci/run').said).toMatch(/^Both runs:\n0 passed, 1 failed$/m);
});

test('a suite names its failed tests when it ends, because the run may be cut off', () => {
  const { said: output } = clone.run('scripts/test lab', { FAILS: 'cluster' });
  expect(output).toMatch(/✗ cluster: it heals: .*h2 is behind\n.*✗ cluster: \d+ s/s);
  expect(output.match(/cluster …/g)).toHaveLength(1);
});

test.each([
  ['scripts/bootstrap', '#!/bin/sh\n./hang', ''],
  ['node_modules/jest/bin/jest.js', "require('node:child_process').execSync('./hang')", 'TERM'],
])(
  'SIGTERM ends what %s has started, also in another session',
  async (path, text, ignoredSignal) => {
    clone.write(path, text);
    clone.write(
      'hang',
      `#!/bin/sh\ntrap '' HUP ${ignoredSignal}\nsetsid sleep 300 & echo $PPID $$ $! >pids; wait`,
    );
    const { status, said: output } = clone.run(`scripts/test drill >log 2>&1 &
    timeout 100 sh -c 'until [ -s pids ]; do sleep 0.1; done'; kill $!; wait $!; code=$?; cat log; exit $code`);
    expect(status).toBe(143);
    expect(output).toContain('✗ stopped by SIGTERM\n0 passed, 1 failed');
    const pids = clone.run('cat pids').said.split(' ').map(Number);
    expect(pids).toHaveLength(3);
    await waitUntil(() => !pids.some(isProcessRunning));
  },
);

test('--resume runs only what has not passed, and counts all', () => {
  expect(clone.run('scripts/test lab', { CRASHES: 'drill' }).said).toMatch(
    /✗ drill: Jest has exited without results\n3 passed, 1 failed$/,
  );
  expect(clone.run('scripts/test lab --resume', { FAILS: 'cluster' }).said).toMatch(
    /cluster: in the earlier run.*\n4 passed, 0 failed$/s,
  );
  expect(clone.run('scripts/test lab', { FAILS: 'cluster' }).status).toBe(1);
});

describe('--all', () => {
  test('repeats what has failed, and what a later commit selects', () => {
    const first = clone.git('rev-parse', '--short=8', 'HEAD');
    const { status, said: output } = clone.run('scripts/test --all', { FAILS: 'vm' });
    expect([status, output]).toEqual([1, expect.stringContaining(`| vm | ${first} | failed | 0.`)]);
    const second = clone.commit({ 'packages/a/src/audit.ts': '' }).slice(0, 8);
    const changed = `changed since ${first}: packages/a/src/audit.ts`;
    expect(reasons('--all')).toEqual({
      ...{ unit: changed, cluster: changed, audit: changed },
      vm: 'it failed',
    });
    expect(clone.run('scripts/test --all').said).toMatch(
      new RegExp(
        `\\| audit \\| ${second} \\| passed \\|.*\\n\\| drill \\| ${first} \\| passed \\|`,
      ),
    );
    expect(chosen('--all')).toBe('');
    expect(reasons('--full')).toMatchObject({ drill: 'it has not run with --full' });
    clone.commit({ 'packages/a/src/unlisted.ts': '' });
    expect(chosen('--all')).toBe('unit cluster audit drill scale vm');
  });

  test('counts no result of uncommitted code, and none of a trial', () => {
    clone.write('packages/a/src/unlisted.ts', '');
    const { said: output } = clone.run('scripts/test --all audit', { KRILLMANAGER_TRIAL: '1' });
    expect(output).toMatch(/and trial 0\n.*\| audit \| uncommitted \| outdated \|/s);
    clone.run('scripts/test drill');
    clone.git('clean', '--force');
    expect(reasons('--all')).toMatchObject({
      audit: 'it ran with uncommitted changes',
      drill: 'it has not run yet',
    });
  });
});
