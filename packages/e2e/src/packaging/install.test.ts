import { createPrivateKey, X509Certificate } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from '@jest/globals';
import { paths, rootOnly, systemAccounts } from '@krillmanager/core';
import { addresses, formedWorld } from '@krillmanager/simulation/crash-scenarios';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const script = fileURLToPath(new URL('../../../../scripts/release/install', import.meta.url));
const image = (tag: string): string => `127.0.0.1:9/krillmanager/nginx:${tag}`;

/**
 * A fake docker. It has an image of each release, and an ended container uses the image "ended". It
 * records the images that it removes.
 */
const docker = `#!/bin/bash
case "$1 $2" in
  'image ls') printf '%s\\n' ${['new', 'previous', 'running', 'old', 'ended'].map(image).join(' ')} ;;
  'image rm') [ "$3" != ${image('ended')} ] && echo "$3" >>"$(dirname "$0")/removed" ;;
  'ps --quiet') echo container ;;
  'inspect --format') echo "$(dirname "$0")/releases/running" ;;
esac`;

let dir: string;
let functions: string;

/** The releases, and the script with all its paths in a temporary directory. */
beforeAll(() => {
  dir = temporaryDirectory();
  for (const release of ['new', 'previous', 'running', 'old']) {
    const place = join(dir, 'releases', release);
    mkdirSync(place, { recursive: true });
    writeFileSync(join(place, 'images.json'), JSON.stringify({ nginx: image(release) }));
  }
  writeFileSync(join(dir, 'docker'), docker, { mode: 0o755 });
  writeFileSync(join(dir, 'systemctl'), '#!/bin/sh\n', { mode: 0o755 });
  functions = readFileSync(script, 'utf8')
    .replace('prefix=/opt/krillmanager', `prefix=${dir}/releases`)
    .replace(/^here=.*$/m, `here=${dir}/releases/new`)
    .replaceAll('/usr/local/', `${dir}/local/`)
    .replaceAll('/etc/systemd/system', `${dir}/units`)
    .replaceAll('/run/systemd/system', `${dir}/run`)
    .replaceAll('/var/lib/krillmanager', `${dir}/state`)
    .replaceAll('/var/lib/glusterd', `${dir}/glusterd`)
    .replaceAll('{/usr/lib,/etc}/ssl', `${dir}/ssl`)
    .replace(/main "\$@"\n$/, '');
});

/** Runs `calls` after the script has defined its functions. */
function install(calls: string) {
  writeFileSync(join(dir, 'install'), `${functions}\n${calls}\n`);
  const env = { ...process.env, PATH: `${dir}:${process.env['PATH']}` };
  return runProgram('bash', [join(dir, 'install')], { env, timeoutMs: 20_000 });
}

test('its last hint has the commands of the manual', async () => {
  const { stdout } = await install('say_what_next');
  const manual = readFileSync(new URL('../../../../docs/install.md', import.meta.url), 'utf8');
  const commands = stdout.match(/krillmanager --slave.*/g) ?? [];
  expect(commands).toHaveLength(2);
  for (const command of commands)
    expect(manual).toContain(command.replace('<address>,<address>', '10.0.0.2,10.0.0.3'));
});

test('an installation removes older releases with their images, but for what is in use', async () => {
  const { code, stdout } = await install('release=new\nremove_older previous');
  expect(code).toBe(0);
  expect(stdout).toContain(`remove the image ${image('ended')}\n    stays`);
  expect(readFileSync(join(dir, 'removed'), 'utf8')).toBe(`${image('old')}\n`);
  const left = ['previous', 'running', 'old'].filter((each) =>
    existsSync(join(dir, 'releases', each)),
  );
  expect(left).toEqual(['previous', 'running']);
});

test('an installation removes what an interrupted one has left, but no unpacked release', async () => {
  const releases = join(dir, 'releases');
  const left = ['.1.6.1-0123456789ab.812', '.1.6.1-0123456789ab.813.replaced'];
  for (const name of [...left, '.krillmanager-host-900-abc']) mkdirSync(join(releases, name));
  symlinkSync('gone', join(releases, 'current.812'));
  symlinkSync('gone', join(releases, 'current.installing'));
  expect(await install('remove_leftovers; link_to "$prefix/current" new')).toMatchObject({
    code: 0,
  });
  expect(readdirSync(releases).filter((name) => name.includes('.'))).toEqual([
    '.krillmanager-host-900-abc',
  ]);
});

test('the ids of the table of paths get accounts where they are free', async () => {
  const created = async (taken: string, exitCode = 0) => {
    const { code, stdout } = await install(`getent() { [[ "$1 $2" =~ ^(${taken})$ ]]; }
      groupadd() { echo "made group \${*: -1} $5"; }
      useradd() { echo "made user \${*: -1} $5"; return ${exitCode}; }
      create_accounts`);
    expect(code).toBe(0);
    return stdout.match(/(?<=^made ).*|is left out/gm) ?? [];
  };
  const all = systemAccounts.flatMap(({ name, id }) => [
    `group ${name} ${id}`,
    `user ${name} ${id}`,
  ]);
  expect(await created('none')).toEqual(all);
  expect(await created('passwd.1012')).toEqual(all.toSpliced(1, 1));
  expect(await created('.*krillmanager-.*')).toEqual([]);
  expect(await created('none', 1)).toContain('is left out');
});

test('glusterd has a key before it needs TLS, and the agent replaces that key', async () => {
  for (const place of ['glusterd', 'ssl']) mkdirSync(join(dir, place));
  const { code, stdout } = await install('close_glusterd');
  expect([code, stdout]).toEqual([0, expect.stringMatching(/glusterfs.key.*secure-access\n$/s)]);
  const read = (ending: string) => readFileSync(join(dir, `ssl/glusterfs.${ending}`), 'utf8');
  const key = createPrivateKey(read('key'));
  expect(new X509Certificate(read('pem')).checkPrivateKey(key)).toBe(true);
  expect(new X509Certificate(read('ca')).checkPrivateKey(key)).toBe(false);
  expect(read('ca')).not.toContain('PRIVATE KEY');
  expect(statSync(join(dir, 'ssl/glusterfs.key')).mode & 0o777).toBe(0o600);
  expect((await install('close_glusterd')).stdout).toBe('');

  const { local, storageTls } = (await formedWorld(1)).at(addresses(1)[0]);
  await local.write(`${paths.storageTls}/identity.pem`, read('key'), rootOnly);
  expect(read('pem')).not.toContain(await storageTls.prepare());
});

test('a removal takes all of the program and nothing else', async () => {
  for (const place of ['local/sbin', 'local/share/man/man1', 'units', 'state/told']) {
    mkdirSync(join(dir, place), { recursive: true });
  }
  const commands = join(dir, 'local/sbin');
  symlinkSync(`${dir}/releases/current/krillmanager`, join(commands, 'krillmanager'));
  writeFileSync(join(commands, 'krillsync'), 'of another origin');
  for (const unit of ['krillmanager-agent.service', 'other.service']) {
    writeFileSync(join(dir, 'units', unit), '');
  }
  expect(await install('remove_all')).toMatchObject({ code: 0, stderr: '' });
  expect(existsSync(join(dir, 'releases'))).toBe(false);
  expect(readdirSync(commands)).toEqual(['krillsync']);
  expect(readdirSync(join(dir, 'units'))).toEqual(['other.service']);
  expect(existsSync(join(dir, 'state/told'))).toBe(true);
  expect(await install('remove_all; $changed || echo nothing')).toMatchObject({ code: 0 });
});

test('a member is told of a remote that it refuses, and no failure of that check ends the script', async () => {
  const report = async (program: string, options = '') => {
    writeFileSync(join(dir, 'check/krillmanager'), `#!/bin/sh\n${program}\n`, { mode: 0o755 });
    const calls = `here=${dir}/check membership=${dir}/docker ${options}; report_cleartext_remote`;
    const { code, stdout } = await install(calls);
    expect(code).toBe(0);
    return stdout;
  };
  mkdirSync(join(dir, 'check'));
  expect(await report('echo "$1"')).toBe('check-backup-remote\n');
  expect(await report('exit 1')).toContain('backup.remote cannot be checked');
  expect(await report('echo "$1"', 'membership=/nowhere')).toBe('');
});

test('a member of a cluster keeps the program', async () => {
  mkdirSync(join(dir, 'state/local'), { recursive: true });
  writeFileSync(join(dir, 'state/local/settings.json'), '{}');
  const { code, stderr } = await install('check_is_no_member; remove_all');
  expect([code, stderr]).toEqual([1, expect.stringContaining('krillmanager leave')]);
});
