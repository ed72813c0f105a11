import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../packages/testkit/src/temporary-directory.ts';

let root: string;

const script = (name: string, text: string): void =>
  writeFileSync(join(root, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });

// The real scripts/test, in a checkout whose other programs only record and answer.
beforeEach(() => {
  root = temporaryDirectory();
  cpSync(join(import.meta.dirname, '..'), join(root, 'scripts'), { recursive: true });
  mkdirSync(join(root, 'packages/a/src'), { recursive: true });
  for (const name of ['audit', 'cluster', 'drill', 'scale.full']) {
    writeFileSync(join(root, `packages/a/src/${name}.lab.test.ts`), '');
  }
  for (const name of ['lab', 'bootstrap', 'build', 'cargo-tool', 'go-tool'])
    script(`scripts/${name}`, '');
});

function run(line: string, FAILS = '') {
  const env = { PATH: `${root}:${process.env['PATH']}`, HOME: root, FAILS };
  const { status, stdout } = spawnSync('sh', ['-c', `${root}/scripts/test ${line}`], {
    env,
    encoding: 'utf8',
  });
  return { status, said: stdout.trim().replaceAll('\n', ' ') };
}

const checks = 'format lint types unused scripts';

test.each([
  ['', `${checks} unit cluster`],
  ['--ci', `${checks} unit audit cluster drill`],
  ['--all', `${checks} unit audit cluster drill scale`],
  ['lab', 'audit cluster drill'],
  ['--full scale lint', 'lint scale'],
])('"scripts/test %s" runs %s', (line, wanted) => {
  expect(run(`--dry-run ${line}`).said.split(' !')[0]).toBe(wanted);
});

test('without hosts, the rest runs, and CI fails before it installs anything', () => {
  script('scripts/lab', 'echo they need root; exit 1');
  script('scripts/bootstrap', 'echo installing');
  expect(run('--dry-run').said).toContain(
    'unit audit ! skipped: 2 suites need hosts (they need root): cluster drill',
  );
  expect(run('--ci')).toEqual({
    status: 1,
    said: expect.stringMatching(/^✗ hosts cannot run here: they need root .* 0 passed, 1 failed$/),
  });
});

/** Each suite has one test, which fails in the suite that FAILS names. */
function fakeJest(): void {
  script(
    'npx',
    `[[ $* =~ outputFile=([^ ]+) ]]; file=\${BASH_REMATCH[1]} status=passed
    [[ $file != */$FAILS.json ]] || status=failed
    jq -n --arg status $status '{ success: ($status == "passed"), testResults: [{ $status, assertionResults: [{ $status, fullName: "it heals", failureMessages: ["h2 is behind"] }] }] }' >$file`,
  );
}

test('a suite names its failed tests when it ends, because the run may be cut off', () => {
  fakeJest();
  expect(run('lab', 'cluster').said).toMatch(
    /✗ cluster: it heals: h2 is behind .*✗ cluster: \d+ s/,
  );
});

test('--resume runs only what has not passed, and counts all', () => {
  fakeJest();
  expect(run('lab', 'drill').said).toMatch(/✗ drill.* 4 passed, 1 failed$/);
  expect(run('lab --resume', 'cluster').said).toMatch(
    /cluster: in the earlier run.* 5 passed, 0 failed$/,
  );
  expect(run('lab', 'cluster').status).toBe(1);
});
