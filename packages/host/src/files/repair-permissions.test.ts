import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest } from '@jest/globals';
import { krillsyncUid, krillUid, onVolume, ownedPaths, paths } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { testIfRoot } from '@krillmanager/testkit/test-if-root';
import { inspectPaths } from '../facts/inspect-paths.ts';
import { repairPermissions } from './repair-permissions.ts';

let prefix: string;
const at = (path: string): string => join(prefix, path);
const inVolume = (path: string): string => `${paths.volume}/${path}`;
const run = (script: string) => execFileSync('sh', ['-ec', script], { cwd: prefix }).toString();
const listing = () => run('find . -type d,f -printf "%p %U %m\\n" | sort');
const permissionsOf = (path: string): string => {
  const { uid, mode } = lstatSync(at(path));
  return `${uid} ${(mode & 0o7777).toString(8)}`;
};

function put(path: string, uid: number, mode: number): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), '');
  chownSync(at(path), uid, uid);
  chmodSync(at(path), mode);
}

const key = inVolume(`${onVolume.krillKeys}/ABC`);
const command = inVolume(`${onVolume.krillData}/command-0.json`);
const roa = `${paths.publish}/rsync/a b\n.roa`;

/** A server with every row. Its brick is the volume itself, unless a test replaces that link. */
beforeEach(() => {
  if (process.getuid?.() !== 0) return;
  prefix = temporaryDirectory();
  mkdirSync(at(`${paths.releases}/2.0.0`), { recursive: true });
  symlinkSync('2.0.0', at(paths.release));
  for (const { path, uid, mode } of ownedPaths) {
    if (/\.(key|log|xml|json)$|current\/krillmanager$/.test(path)) put(path, uid, mode);
    else mkdirSync(at(path), { recursive: true });
    chownSync(at(path), uid, uid);
    chmodSync(at(path), mode);
  }
  put(key, krillUid, 0o600);
  put(command, krillUid, 0o600);
  put(roa, krillsyncUid, 0o644);
  put(`${paths.release}/templates/krill.conf`, 0, 0o644);
  put(inVolume(onVolume.krillFormer), 0, 0o600);
  mkdirSync(dirname(at(paths.brick)), { recursive: true });
  symlinkSync(at(paths.volume), at(paths.brick));
  // As if the last change was a while ago.
  const now = Date.now;
  jest.spyOn(Date, 'now').mockImplementation(() => now() + 60_000);
});

afterEach(() => void jest.restoreAllMocks());

const inspect = () => inspectPaths({ prefix, hasBrick: true });
const repair = (mayRepair = true) => repairPermissions({ prefix, hasBrick: true, mayRepair });

testIfRoot.each([
  ['gives the files of the services to root', 'find . -uid +1000 -exec chown -h 0:0 {} +'],
  ['gives all files to a user', `chown -R 500 .${paths.publish} .${paths.accessLogs}`],
  ['lets no other user read files', `find .${paths.publish} opt -type f -exec chmod o-rx {} +`],
  ["hides root's settings from Krill", `chmod o-r .${inVolume(onVolume.krillSettings)}`],
  ['lets all users read a key', `chmod o+r .${key} .${inVolume(onVolume.tlsCaKey)}`],
])('all is as before, after a tool that %s', async (_what, script) => {
  const before = listing();
  expect([await inspect(), await repair()]).toEqual([[], {}]);
  run(script);
  const damaged = listing();
  expect(await inspect()).not.toEqual([]);
  const { unrepaired } = await repair(false);
  expect(listing()).toBe(damaged);
  expect(await repair()).toEqual({ repaired: { ...unrepaired, example: expect.any(String) } });
  expect(listing()).toBe(before);
});

testIfRoot("harmless hardening and the operator's files stay", async () => {
  put(inVolume('hsm/token'), 500, 0o666);
  put(`${paths.webroot}/challenge`, 500, 0o600);
  run(`chmod -R g-w,o-rwx var/log; chgrp -R 4 var/log; chmod 750 .${paths.state}
    chmod 400 .${paths.serving}/tls/server.key`);
  expect([await inspect(), await repair()]).toEqual([[], {}]);
});

testIfRoot('the brick is read, and the volume is changed', async () => {
  run(`rm .${paths.brick}; cp -a .${paths.volume} .${paths.brick}`);
  const onBrick = key.replace(paths.volume, paths.brick);
  chownSync(at(onBrick), 0, 0);
  // The volume shows another brick. Only the change of the group shows that it got the call.
  chownSync(at(key), krillUid, 7);
  expect(await repairPermissions({ prefix, hasBrick: false, mayRepair: true })).toEqual({});
  const example = `${at(onBrick)} belongs to user id 0 instead of 1012`;
  expect(await repair()).toEqual({ repaired: { count: 1, example } });
  expect([permissionsOf(onBrick), lstatSync(at(key)).gid]).toEqual(['0 600', krillUid]);
});

testIfRoot('no link is followed, wherever a service puts it', async () => {
  put('/etc/shadow', 0, 0o600);
  put('/etc/notification.xml', 0, 0o600);
  run(`rm .${paths.brick}; cp -a .${paths.volume} .${paths.brick}`);
  // The brick has a wrong file, which is a link by the time of the repair.
  chownSync(at(command.replace(paths.volume, paths.brick)), 0, 0);
  for (const [link, target] of [
    [command, '/etc/shadow'],
    [roa, '/etc/shadow'],
    [`${paths.publish}/rrdp`, '/etc'],
  ] as const) {
    rmSync(at(link), { recursive: true });
    symlinkSync(at(target), at(link));
  }
  const before = listing();
  expect(await repair()).toEqual({
    unrepaired: { count: 2, example: expect.stringContaining('cannot be changed') },
  });
  expect(listing()).toBe(before);
});

testIfRoot('a file whose owner is just being set is no finding', async () => {
  jest.restoreAllMocks();
  chownSync(at(command), 0, 0);
  const report = repair();
  await sleep(500);
  chownSync(at(command), krillUid, krillUid);
  expect(await report).toEqual({});
});

testIfRoot('a directory of the unit that is a link is named', async () => {
  run(`mv .${paths.logs} large; ln -s "$PWD/large" .${paths.logs}`);
  expect(await inspect()).toEqual([
    { path: paths.logs, kind: 'no-link', what: 'is a symbolic link, which systemd refuses' },
  ]);
});
