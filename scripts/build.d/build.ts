import { spawnSync } from 'node:child_process';
import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { bundle } from './bundle.ts';
import { makeExecutable } from './executable.ts';
import { imageNames, krillSuffix, packageVersion, packRelease, releaseInputs } from './release.ts';
import { sha256, step } from './step.ts';

const otherNames = ['krillsync', 'krillc', 'open-cluster-ports'];

const { values } = parseArgs({
  options: {
    entry: { type: 'string', default: 'packages/cli/src/main.ts' },
    'executable-only': { type: 'boolean', default: false },
    output: { type: 'string', default: 'dist' },
    krill: { type: 'string', default: process.env['KRILLMANAGER_KRILL'] || 'patched' },
  },
});
const version = packageVersion();
const dist = join(values.output, '.');
const executable = `${dist}/krillmanager`;
mkdirSync(dist, { recursive: true });

const images = values['executable-only'] ? null : buildImages(values.krill);
const trial = images?.endsWith('-trial.tar') ? ' trial' : '';
if (trial) console.error('! This Krill is only for trials. For real servers, run scripts/build.');

const { chunks, workers, packages } = await bundle(values.entry, version);
// For the SBOM.
writeFileSync(`${dist}/.bundled-packages`, packages.join('\n'));
// A release is named by its executable. Other images must give another name, or `upgrade` does nothing.
const krill = images === null ? '' : krillSuffix(images);
const program = {
  chunks: {
    ...chunks,
    'main.cjs': `${chunks['main.cjs']}\n// ${images === null ? '' : imageNames(images)}${trial}${krill}\n`,
  },
  workers,
};
const how = ['executable.ts', 'load-chunks.cjs'].map((name) =>
  readFileSync(`scripts/build.d/${name}`),
);
await step(executable, sha256(process.version, ...how, JSON.stringify(program)), () =>
  makeExecutable(program, executable),
);
for (const name of otherNames) pointAtExecutable(`${dist}/${name}`);

if (images !== null) {
  const parts = { version, name: `${version}${krill}`, executable, images };
  const archive = `${dist}/krillmanager-${parts.name}.tar.gz`;
  await step(archive, releaseInputs(parts), () => packRelease(parts, archive));
  // The quickstart, the suites and the benchmarks take the one archive that dist/ has.
  for (const other of globSync(`${dist}/krillmanager-*.tar.gz`))
    if (other !== archive) rmSync(other);
}

function buildImages(krill: string): string {
  const path = resolve(process.env['KRILLMANAGER_CALLED_IN'] ?? '.', krill);
  const isPath = !['patched', 'unpatched'].includes(krill) && existsSync(path);
  const { status, stdout } = spawnSync('bash', ['scripts/images'], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 2],
    env: { ...process.env, KRILLMANAGER_KRILL: isPath ? path : krill },
  });
  // It has said why.
  if (status !== 0) process.exit(1);
  return stdout.trim();
}

function pointAtExecutable(link: string): void {
  rmSync(`${link}.part`, { force: true });
  symlinkSync('krillmanager', `${link}.part`);
  renameSync(`${link}.part`, link);
}
