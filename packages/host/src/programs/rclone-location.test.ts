import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { type NodeFacts, parseIp } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { withProgram } from '../testing/planted-links.ts';
import { allAddressesOf, locateRemote } from './rclone-location.ts';

// No test connects to a store, and none resolves a name but localhost.
const node = '198.51.100.2';
let directory: string;
beforeAll(() => {
  directory = temporaryDirectory();
  process.env['RCLONE_CONFIG'] = join(directory, 'rclone.conf');
});

/** @param options of the remote "it", beside a bucket, a disk and a vault */
async function locate(options: string, remote = 'it:krill') {
  const sections = [
    '[s3]; type = s3; endpoint = https://198.51.100.9',
    '[disk]; type = local',
    '[vault]; type = crypt; remote = s3:bucket',
    `[it]; ${options}`,
  ];
  await writeFile(join(directory, 'rclone.conf'), sections.join('\n').replaceAll('; ', '\n'));
  return locateRemote(remote, [node]);
}

test.each(['alias', 'chunker', 'compress', 'crypt', 'hasher'])('%s is followed', async (type) => {
  expect((await locate(`type = ${type}; remote = vault:`)).whyHere).toBeNull();
  expect((await locate(`type = ${type}; remote = disk:/var/tmp`)).whyHere).toContain('/var/tmp');
});

test.each([
  ['type = crypt; remote = s3', '"s3" lacks its colon'],
  ['type = crypt; remote = s3/bucket', '"s3" lacks its colon'],
  ['type = crypt; remote = /var/tmp/a:b', '/var/tmp/a:b is a local directory'],
  ['type = alias; remote = :local:/var/tmp', '/var/tmp/krill is a local directory'],
  ["type = alias; remote = s3,endpoint='http://[::1]:9000':b", '::1 runs on this server'],
  ['type = alias; remote = :sftp,host=localhost,user=a:b', 'localhost runs on this server'],
  ['type = webdav; url = http://me:secret@127.0.0.2:80/a', 'at 127.0.0.2 runs on this server'],
  [`type = sftp; host = ${node}`, 'a node of this cluster'],
  ['type = memory', 'stores nothing'],
  ['type = union; upstreams = s3:b "/var/tmp/a b"', '/var/tmp/a b/krill is'],
  ['type = union; upstreams = s3:b:ro /var/tmp; create_policy = all', '/var/tmp/krill is'],
  ['type = combine; upstreams = other=s3:b krill=/var/tmp', '/var/tmp is'],
])('not off site: %s', async (options, why) => {
  expect((await locate(options)).whyHere).toContain(why);
});

test.each([
  'type = s3; provider = AWS',
  'type = alias; remote = :s3,endpoint="https://198.51.100.9:9000",env_auth:b',
  'type = union; upstreams = s3:b /var/tmp:ro',
  'type = union; upstreams = s3:b /var/tmp; create_policy = all',
  'type = combine; upstreams = krill=s3:b other=/var/tmp',
  'type = sftp; host = localhost; port = 2222; off_site = true',
])('off site: %s', async (options) => {
  expect((await locate(options)).whyHere).toBeNull();
});

test.each([
  ['type = alias; remote = vault:', true],
  ['type = alias; remote = s3:b', false],
])('with %s, a crypt remote is on the way: %s', async (options, hasCrypt) => {
  expect(await locate(options)).toMatchObject({ hasCrypt });
});

test('the environment overrides the file, as in rclone', async () => {
  process.env['RCLONE_CONFIG_OTHER_TYPE'] = 'local';
  expect((await locate('type = alias; remote = other:/var/tmp')).whyHere).toContain('local');
});

test.each([
  ['type = crypt; remote = s4:bucket', 'no remote "s4"'],
  ['type = alias; remote = it:', '"it" wraps itself'],
])('%s is refused', async (options, message) => {
  await expect(locate(options)).rejects.toThrow(message);
});

test('a missing directory behind a link is on the file system of its parent', async () => {
  await symlink('/var/tmp', join(directory, 'link'));
  const { whyHere } = await locate('type = local', `it:${directory}/link/not/yet`);
  expect(whyHere).toContain('is a local directory');
});

test.each([
  ['nfs4', '198.51.100.9:/backups', 'rw', true],
  ['cifs', '//198.51.100.9/backups', 'rw', true],
  ['fuse.sshfs', 'me@198.51.100.9:', 'rw', true],
  ['fuse.rclone', 's3:bucket', 'rw', true],
  ['fuse.rclone', ':memory:', 'rw', false],
  ['ext4', '/dev/sdb', 'rw,_netdev', true],
  ['ext4', '/dev/sdb', 'rw', false],
  ['nfs4', `${node}:/backups`, 'rw', false],
  ['fuse.glusterfs', 'localhost:/krillmanager', 'rw,_netdev', false],
])('a mount of %s from %s (%s) is off site: %s', async (fstype, source, options, isOffSite) => {
  const filesystems = [{ fstype: 'autofs' }, { fstype, source, options }];
  const { whyHere } = await withProgram(
    'findmnt',
    `echo '${JSON.stringify({ filesystems })}'`,
    () => locate('type = local', 'it:/mnt/share'),
  );
  expect(whyHere === null).toBe(isOffSite);
});

test("a store at a node's second address is not off site", async () => {
  const nodes = [node, '10.55.0.99'].map(parseIp);
  const facts = async (ip: string) =>
    ip === node
      ? ({ addresses: [node, '198.51.100.9'].map(parseIp) } as unknown as NodeFacts)
      : null;
  expect((await locate('type = alias; remote = s3:')).whyHere).toBeNull();
  const addresses = await allAddressesOf(nodes, { facts });
  expect((await locateRemote('it:', addresses)).whyHere).toContain('a node of this cluster');
  expect(addresses).toContain('10.55.0.99');
});
