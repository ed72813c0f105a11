import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { blocksOf } from '../harness/manual.ts';
import { previousCommit, previousRelease } from '../upgrade/previous-release.ts';
import { inNewDebian, root, runScript } from './run-script.ts';

jest.setTimeout(15 * minuteMs);

const dir = temporaryDirectory();
const key = 'noc@example.net';
const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));
const sh = (script: string): string =>
  execFileSync('sh', ['-ec', script], {
    cwd: dir,
    env: process.env,
    encoding: 'utf8',
    stdio: 'pipe',
  });
const release = (name = key, ...options: string[]) =>
  runScript('scripts/package', '--release', '--key', name, `--repository=${dir}/apt`, ...options);
const server = createServer(({ url = '' }, response) =>
  createReadStream(`${dir}${decodeURIComponent(url)}`)
    .on('error', () => response.writeHead(404).end())
    .pipe(response),
);

beforeAll(async () => {
  process.env['GNUPGHOME'] = temporaryDirectory();
  for (const name of [key, 'stranger@example.net'])
    sh(`gpg --batch --passphrase '' --quick-generate-key ${name} ed25519 sign never`);
  // The previous release, packaged by its own scripts. Nothing runs its Krill, so it need not be optimised.
  sh(`tar -xzf ${await previousRelease()}
    sed -i 's/"trial": true/"trial": false/' krillmanager-*/images.json
    tar -cf - krillmanager-* | gzip -1 >former.tar.gz
    git -C ${root} archive ${previousCommit} scripts | tar -x
    ln -s ${root}node_modules .
    SOURCE_DATE_EPOCH=$(git -C ${root} log -1 --format=%ct ${previousCommit}) scripts/package former.tar.gz
    mkdir -p apt/pool; mv dist/*.deb apt/pool`);
  await release();
  await once(server.listen(0, '127.0.0.1'), 'listening');
});

afterAll(() => {
  server.close();
  sh('gpgconf --kill gpg-agent');
});

test('the published key verifies the checksums, and these the four files', () => {
  const output = sh(`gpg --dearmor <apt/krillmanager.asc >key.gpg; cd ${root}dist
    gpgv --keyring ${dir}/key.gpg SHA256SUMS.asc SHA256SUMS; sha256sum --check SHA256SUMS`);
  expect(output.match(/: OK$/gm)).toHaveLength(4);
});

test('the SBOM has all kinds of parts, and nothing of the machine that built it', () => {
  const text = readFileSync(`${root}dist/krillmanager-${version}.cdx.json`, 'utf8');
  const { bomFormat, components } = JSON.parse(text);
  const parts = components.map(({ purl = '' }) => decodeURIComponent(purl)).join('\n');
  const images = JSON.parse(
    sh(`tar -xOzf ${root}dist/krillmanager-${version}.tar.gz --wildcards '*/images.json'`),
  );
  expect(bomFormat).toBe('CycloneDX');
  for (const [name, installed] of Object.entries(images.packages))
    expect(parts).toContain(`pkg:deb/debian/${name}@${installed}?`);
  for (const part of [
    `generic/node@${process.versions.node}`,
    `cargo/krill@${images.versions.krill}`,
    'cargo/rpki@',
    'npm/dockerode@',
    'npm/docker-modem@',
  ])
    expect(parts).toContain(`pkg:${part}`);
  // They are installed, but not bundled.
  expect(parts).not.toMatch(/npm\/(jest|ssh2)@/);
  expect(text).not.toContain(root);
});

test.each(['bookworm', 'trixie'])(
  'a new %s installs, upgrades, rolls back, and refuses what is altered',
  async (suite) => {
    sh(`rm -rf altered-*; for name in package index signer; do cp -r apt altered-$name; done
    printf altered | dd of=$(echo altered-package/pool/krillmanager_${version}*) bs=1 seek=99999 conv=notrunc
    sed -i s/^Section:.net/Section:\\ web/ altered-index/dists/stable/main/*/Packages
    gpg --decrypt apt/dists/stable/InRelease | gpg --clearsign -u stranger@example.net >altered-signer/dists/stable/InRelease`);
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const readme =
      blocksOf('../README.md', '', 'On real servers').find((block) =>
        block.includes('signed-by'),
      ) ?? '';
    const script = `cd /root
    echo 'APT::Get::Assume-Yes "1"; APT::Install-Recommends "0"; Acquire::http::Proxy::127.0.0.1 "DIRECT";' >/etc/apt/apt.conf.d/test
    runs() { krillmanager --version | grep -F "$1"; }
    use() {
      sed -i "s|${url}/[^ ]*|${url}/$1|" /etc/apt/sources.list.d/krillmanager.list
      apt-get clean; apt-get update --error-on=any
    }
    refused() { why=$1; shift; if "$@" >said 2>&1; then exit 1; fi; grep -E "$why" said; }
    ${readme.replace(/https:\S+/, `${url}/apt`)}
    runs ${version}
    former=$(apt-cache madison krillmanager | awk 'END { print $3 }')
    apt-get install --allow-downgrades "krillmanager=$former"
    refused 'NO_PUBKEY|Missing key' use altered-signer
    refused 'Hash Sum mismatch' use altered-index
    use altered-package
    refused 'Hash Sum mismatch' apt-get install krillmanager
    runs "\${former%+*}"
    use apt
    apt-get upgrade
    runs ${version}
    for compiler in cc cargo go node; do if command -v $compiler; then exit 1; fi; done`;
    await expect(inNewDebian(suite, [`${dir}/apt/krillmanager.asc`], script)).resolves.toBe('');
  },
);

test('a second run without the SBOM changes no package, and another build needs another version', async () => {
  const index = () => sh('sort apt/dists/stable/main/*/Packages');
  const before = index();
  await release(key, '--no-sbom');
  expect(globSync(`${root}dist/krillmanager-${version}.cdx.json`)).toEqual([]);
  expect(sh(`cd ${root}dist; sha256sum --check SHA256SUMS`).match(/: OK$/gm)).toHaveLength(3);
  expect(index()).toBe(before);
  const [kept] = globSync(`${dir}/apt/pool/krillsync_${version}*`);
  sh(`echo >>${kept}`);
  await expect(release()).rejects.toThrow('another build with the same version');
  expect(index()).toBe(before);
});

test.each([
  ['nobody@example.net', 'gpg has no secret key'],
  ['example.net', 'names 2 keys'],
  [`${dir}/apt/krillmanager.asc`, 'is a file'],
  ['', '--key needs a value'],
])('the key "%s" is refused', (name, why) => expect(release(name)).rejects.toThrow(why));

test('a key with a SHA-1 self-signature is refused before the build, and the remedy works', () => {
  sh(`gpg --batch --passphrase '' --cert-digest-algo SHA1 --faked-system-time 20150101T000000 \\
    --quick-generate-key old@example.org rsa3072 sign never`);
  // With a Krill that does not exist, the build stops at once.
  const tryKey = () =>
    sh(`! ${root}scripts/package --release --key old@example.org --krill ${dir}/no-krill 2>&1`);
  const refusal = tryKey();
  expect(refusal).toContain('Debian 13 would refuse');
  expect(refusal).not.toContain('no-krill');
  sh(/gpg --cert-digest-algo.*/.exec(refusal)?.[0] ?? 'false');
  expect(tryKey()).toContain('no-krill');
});
