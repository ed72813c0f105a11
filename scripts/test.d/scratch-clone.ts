import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryDirectory } from '../../packages/testkit/src/temporary-directory.ts';

const project = join(import.meta.dirname, '../..');
/** Each clone replaces the last one, because Node's compile cache knows a file by its path. */
const root = temporaryDirectory();

const table = `
unit: { needs: [], minutes: 8, proves: u }
cluster: { needs: [hosts], minutes: 9, proves: c }
manual: { needs: [], minutes: 1, proves: m }
audit: { needs: [krill], replacesCluster: true, minutes: 3, proves: a, paths: ["packages/a/src/{audit,chain}"] }
drill: { needs: [hosts], minutes: 10, proves: d, paths: [docs/dev/drill.md] }
scale: { needs: [hosts, optimised], minutes: 5, proves: s }
vm: { needs: [hosts, vm], minutes: 16, proves: v }`;

/** Each suite has one test. It fails in the suite that FAILS names, and Jest crashes in CRASHES. */
const jest = `
const file = process.argv.join(' ').match(/outputFile=(\\S+)/)[1];
const name = require('node:path').basename(file, '.json');
const { FAILS, CRASHES, KRILLMANAGER_SEED: seed, KRILLMANAGER_TRIAL: trial = 0 } = process.env;
if (name === CRASHES) process.exit(1);
console.log('Jest has', name, 'with seed', seed, 'and trial', trial);
const files = process.argv.flatMap((word) => word.match(/a\\/src\\/(\\w+)\\.test/)?.[1] ?? []);
if (files.length > 0) console.log('Jest has the files', ...files.sort());
if (process.env.KRILLMANAGER_ALL) console.log('Jest runs every case');
if (process.env.KRILLMANAGER_KRILL_CLONE) console.log('Jest has the clone');
const status = name === FAILS ? 'failed' : 'passed';
const test = { status, fullName: 'it heals', failureMessages: ['not within 5 ms: h2 is behind'] };
require('node:fs').writeFileSync(file, JSON.stringify({ testResults: [{ status, assertionResults: [test] }] }));`;

/** The real scripts/test and .ci/run with a small table, in a clone whose other programs only answer. */
export function scratchClone() {
  rmSync(root, { recursive: true, force: true });
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  const git = (...words: readonly string[]): string =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.net', ...words], {
      cwd: root,
      encoding: 'utf8',
    }).trim();
  /** Appends a text to some files, and commits all. @returns the commit */
  const commit = (texts: Readonly<Record<string, string>> = {}): string => {
    for (const [path, text] of Object.entries(texts)) appendFileSync(join(root, path), text);
    git('add', '--all');
    git('commit', '--quiet', '--allow-empty', '--no-gpg-sign', '--message=change');
    return git('rev-parse', 'HEAD');
  };
  const run = (line: string, variables: Readonly<Record<string, string>> = {}) => {
    const { PATH, NODE_COMPILE_CACHE } = process.env;
    const env = { PATH, NODE_COMPILE_CACHE, HOME: root, ...variables };
    const options = { cwd: root, env, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync('sh', ['-c', line], options);
    return { status, said: `${stdout}${stderr}`.trim() };
  };

  for (const path of ['scripts/test', 'scripts/test.d', 'scripts/bootstrap.d', '.ci']) {
    cpSync(join(project, path), join(root, path), { recursive: true });
  }
  write('scripts/test.d/suites.yaml', table);
  for (const name of ['lab', 'bootstrap', 'build', 'cargo-tool', 'test.d/check-scripts']) {
    write(`scripts/${name}`, '#!/bin/sh\n');
  }
  for (const name of ['audit', 'cluster', 'drill', 'scale.full', 'vm.full']) {
    write(`packages/a/src/${name}.lab.test.ts`, '');
  }
  write('docs/dev/drill.md', '# The drill\n');
  write('.gitignore', 'dist\nnode_modules\n');
  const scripts = { format: 'true', lint: 'true', types: 'true', unused: 'true' };
  write('package.json', JSON.stringify({ type: 'module', scripts }));
  write('node_modules/jest/bin/jest.js', jest);
  mkdirSync(join(root, 'node_modules/node-linux-any/bin'), { recursive: true });
  symlinkSync(process.execPath, join(root, 'node_modules/node-linux-any/bin/node'));
  for (const name of ['yaml', 'zod']) {
    symlinkSync(join(project, 'node_modules', name), join(root, 'node_modules', name));
  }
  git('init', '--quiet');
  commit();
  return { write, git, commit, run };
}
