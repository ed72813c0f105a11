import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const script = readFileSync(
  new URL('../../../../scripts/bootstrap.d/rust.sh', import.meta.url),
  'utf8',
);
const bash = (text: string) =>
  execFileSync('bash', ['--norc', '-euo', 'pipefail', '-c', text], { encoding: 'utf8' }).trim();

test.each([
  ['Debian', { rustc: '1.63.0+dfsg1-2', 'rustc-web': '1.96.0+dfsg1-1' }, 'rustc-web\ncargo-web'],
  [
    'an older Ubuntu',
    {
      rustc: '1.75.0+dfsg0',
      'rustc-1.85': '1.85.1+dfsg0',
      'rustc-1.96': '1.96.0+dfsg',
      'rustc-1.97': '1.97.1+dfsg',
    },
    'rustc-1.97\ncargo-1.97',
  ],
  ['a newer Ubuntu', { rustc: '1.99.1ubuntu1', 'rustc-1.99': '1.99.1+dfsg' }, 'rustc\ncargo'],
  ['a system with only old ones', { rustc: '1.75.0', 'rustc-1.85': '1.85.1' }, ''],
])('the packages of Rust on %s', (_, offered, chosen) => {
  const list = `${temporaryDirectory()}/Packages`;
  const entries = Object.entries(offered).map(
    ([name, version]) =>
      `Package: ${name}\nVersion: ${version}\nArchitecture: all\nFilename: ${name}.deb\n`,
  );
  writeFileSync(list, entries.join('\n'));
  const nothingElse =
    '-o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=- -o Dir::State::Status=/dev/null -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=';
  const apt = `apt-cache() { command apt-cache ${nothingElse} --with-source ${list} "$@"; }`;
  expect(bash(`${script}\n${apt}\nrust_packages`)).toBe(chosen);
});

test("Ubuntu's versioned Rust is taken before an old one in PATH", () => {
  const dir = temporaryDirectory();
  for (const version of ['1.75', '1.97']) {
    mkdirSync(`${dir}/rust-${version}/bin`, { recursive: true });
    writeFileSync(`${dir}/rust-${version}/bin/rustc`, `#!/bin/sh\necho rustc ${version}.0`, {
      mode: 0o755,
    });
  }
  const calls = `PATH=${dir}/rust-1.75/bin:$PATH; use_rust; rustc`;
  expect(bash(`${script.replace('/usr/lib', dir)}\n${calls}`)).toBe('rustc 1.97.0');
});
