import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { withProgram } from '../testing/planted-links.ts';
import { findCleartext } from './rclone-cleartext.ts';

// No test connects to a store.
let directory: string;
const obscured = new Map<string, string>();
beforeAll(() => {
  directory = temporaryDirectory();
  process.env['RCLONE_CONFIG'] = join(directory, 'rclone.conf');
  for (const password of ['ab', '-', ''])
    obscured.set(
      password,
      String(execFileSync('rclone', ['obscure', '-'], { input: `${password}\n` })).trim(),
    );
});

/** @param options of the remote "it", beside two stores, a disk and a vault. <TEXT> is obscured */
async function find(options: string, remote = 'it:krill') {
  const sections = [
    '[s3]; type = s3',
    '[ours]; type = sftp; allow_cleartext = true',
    '[disk]; type = local',
    '[vault]; type = crypt; remote = s3:bucket; password = <ab>',
    `[it]; ${options}`,
  ];
  const text = sections.join('\n').replaceAll('; ', '\n');
  await writeFile(
    join(directory, 'rclone.conf'),
    text.replaceAll(/<(.*)>/g, (_, password) => obscured.get(password) ?? ''),
  );
  return findCleartext(remote);
}

const crypt = 'type = crypt; remote = s3:b';

test.each([
  ['type = webdav; url = https://198.51.100.9', 'wraps "it"'],
  ['type = sftp; host = localhost; port = 2222', 'wraps "it"'],
  ['type = s3; allow_cleartext = false', 'wraps "it"'],
  ['type = s3; off_site = true', 'wraps "it"'],
  ['type = of-a-later-rclone; remote = vault:; upstreams = krill=vault:', 'wraps "it"'],
  ['type = alias; remote = :s3,env_auth:b', 'wraps "it"'],
  ['type = alias; remote = disk:/var/tmp; off_site = true', 'wraps "disk"'],
  ...['alias', 'chunker', 'compress', 'hasher'].map((type) => [
    `type = ${type}; remote = s3:b`,
    'wraps "s3"',
  ]),
  ['type = union; upstreams = vault: ours: s3:b', 'wraps "s3"'],
  ['type = combine; upstreams = other=vault: krill=s3:b', 'wraps "s3"'],
  ...['true', 'TRUE', 't', '1'].map((value) => [
    `${crypt}; password = <ab>; no_data_encryption = ${value}`,
    '"it" has no_data_encryption',
  ]),
  ['type = alias; remote = vault,no_data_encryption:', '"vault" has no_data_encryption'],
  [`${crypt}; password = <->`, 'the password of "it"'],
  [`${crypt}; password = <>; password2 = <->`, 'the password of "it"'],
  [`${crypt}; password = <>; password2 = <ab>`, 'the password of "it"'],
])('cleartext: %s', async (options, why) => {
  expect((await find(options))?.why).toContain(why);
});

test.each([
  `${crypt}; password = <ab>; no_data_encryption = false`,
  `${crypt}; password = <->; password2 = <ab>`,
  'type = chunker; remote = vault:',
  'type = crypt; remote = vault:; password = <ab>; no_data_encryption = true',
  'type = union; upstreams = vault: ours: /var/tmp s3:old:ro',
  'type = combine; upstreams = krill=vault: other=s3:b',
  'type = s3; allow_cleartext = true',
  'type = alias; remote = s3:b; allow_cleartext = true',
  'type = alias; remote = disk:/var/tmp',
])('passes: %s', async (options) => {
  expect(await find(options)).toBeNull();
});

test('a path cannot climb out of the encrypted upstream of a combine', async () => {
  const options = 'type = combine; upstreams = krill=vault: other=s3:b';
  expect(await find(options, 'it:krill/../other')).toMatchObject({ store: 's3' });
});

test.each(['RCLONE_CRYPT', 'RCLONE_CONFIG_VAULT'])('%s_NO_DATA_ENCRYPTION counts', async (name) => {
  process.env[`${name}_NO_DATA_ENCRYPTION`] = 'true';
  const found = await find('type = alias; remote = vault:').finally(() => {
    delete process.env[`${name}_NO_DATA_ENCRYPTION`];
  });
  expect(found).toEqual({ why: '"vault" has no_data_encryption', store: 's3', freeName: 'vault2' });
});

test.each([
  ['ext4', 'rw', true],
  ['ext4', 'rw,_netdev', false],
  ['nfs4', 'rw', false],
  ['fuse.unheard-of', 'rw', false],
])('a directory on %s (%s) passes: %s', async (fstype, options, passes) => {
  const filesystems = [{ fstype, source: 'any', options }];
  const found = await withProgram('findmnt', `echo '${JSON.stringify({ filesystems })}'`, () =>
    find('type = local', 'it:/mnt/share'),
  );
  expect(found === null).toBe(passes);
});

test('a remote that rclone does not know does not pass', async () => {
  await expect(find('type = alias; remote = s4:bucket')).rejects.toThrow('no remote "s4"');
});
