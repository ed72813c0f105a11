import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { bundle } from './bundle.ts';
import { makeExecutable } from './executable.ts';
import { imagesLock, packageVersion, packRelease, releaseInputs } from './release.ts';
import { sha256, step } from './step.ts';

const executable = 'dist/krillmanager';
const otherNames = ['krillsync', 'krillc', 'open-cluster-ports'];

const { values } = parseArgs({
  options: {
    entry: { type: 'string', default: 'packages/cli/src/main.ts' },
    'executable-only': { type: 'boolean', default: false },
  },
});
const version = packageVersion();
mkdirSync('dist', { recursive: true });

const images = values['executable-only']
  ? null
  : execFileSync('bash', ['scripts/images'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 2],
    }).trim();
const trial = images?.endsWith('-trial.tar') ? ' trial' : '';
if (trial) console.error('! This Krill is not optimised. For real servers, run scripts/build.');

const { main, workers } = await bundle(values.entry, version);
// A release is named by its executable. Other pins must give another name, or `upgrade` does nothing.
const program = { main: `${main}// ${sha256(readFileSync(imagesLock))}${trial}\n`, workers };
const how = readFileSync('scripts/build.d/executable.ts');
await step(executable, sha256(process.version, how, JSON.stringify(program)), () =>
  makeExecutable(program, executable),
);
for (const name of otherNames) pointAtExecutable(`dist/${name}`);

if (images !== null) {
  const parts = { version, executable, images };
  const archive = `dist/krillmanager-${version}.tar.gz`;
  await step(archive, releaseInputs(parts), () => packRelease(parts, archive));
  // The quickstart, the suites and the benchmarks take the one archive that dist/ has.
  for (const other of globSync('dist/krillmanager-*.tar.gz')) if (other !== archive) rmSync(other);
}

function pointAtExecutable(link: string): void {
  rmSync(`${link}.part`, { force: true });
  symlinkSync('krillmanager', `${link}.part`);
  renameSync(`${link}.part`, link);
}
