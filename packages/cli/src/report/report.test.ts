import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { paths, removeSecrets } from '@krillmanager/core';
import type { Argv } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { knownSecrets } from './known-secrets.ts';
import { makeReport } from './make-report.ts';
import { reportParts } from './report-parts.ts';

let root: string;
beforeEach(() => {
  root = temporaryDirectory();
});

const secret = (): string => randomBytes(32).toString('hex');
const [adminToken, joinSecret, swarmSecret, eabKey, typed] = Array.from({ length: 5 }, secret) as [
  string,
  string,
  string,
  string,
  string,
];
const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const pem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
const keyLines = pem.trim().split('\n').slice(1, -1);
const jwk = privateKey.export({ format: 'jwk' });

/** Each secret of a cluster, in the forms in which a program may print it. */
const leaks = [
  `Krill's token is ${adminToken}.`,
  `slave has ${joinSecret}`,
  `docker swarm join --token SWMTKN-1-${'0'.repeat(50)}-${swarmSecret} 10.0.0.1:2377`,
  `{"eabKey":"${eabKey}","key":${JSON.stringify(pem)}}`,
  JSON.stringify({ message: JSON.stringify(jwk) }),
  pem.replaceAll(/^/gm, '10.0.0.1 | 2026-12-23T03:04:05.678Z '),
  `krillc --token ${typed} list`,
  `KRILL_CLI_TOKEN=${typed} GET /login?token=${typed}&a=b Authorization: Bearer ${typed}`,
  `https_proxy=http://user:${typed}@proxy.example:3128`,
  `secret_access_key = ${typed} RCLONE_CONFIG_STORE_PASS=${typed}`,
  'the last line',
].join('\n');
const secrets = [adminToken, joinSecret, swarmSecret, eabKey, typed, ...keyLines, jwk.d, jwk.p];

test('a full report has no secret', async () => {
  await writeFile(join(root, 'leaks'), leaks);
  const none = async (): Promise<null> => null;
  const told = new Map([[`${paths.told}/recruit.json`, JSON.stringify({ secret: joinSecret })]]);
  const known = await knownSecrets({
    local: { read: async (path) => told.get(path) ?? none() },
    files: { read: async () => `${adminToken}\n` },
  });
  const parts = reportParts.map(({ file }) => ({
    file,
    commands: [['cat', join(root, 'leaks')] as const],
  }));
  const made = await makeReport(join(root, 'r.tar.gz'), {
    name: 'r',
    parts,
    secrets: known,
    collected: () => {},
  });
  expect(made.parts).toEqual(parts.map(({ file }) => ({ file, problem: null })));
  expect((await stat(made.file)).mode & 0o777).toBe(0o600);
  const text = execFileSync('tar', ['-xzOf', made.file]).toString();
  expect(text.split('the last line')).toHaveLength(parts.length + 1);
  expect(secrets.filter((each) => text.includes(String(each)))).toEqual([]);
  expect((await readdir(root)).toSorted()).toEqual(['leaks', 'r.tar.gz']);
});

test('a log that begins or ends within a key has nothing of it', () => {
  const half = pem.length / 2;
  expect(removeSecrets(`${pem.slice(half)}after`, [])).toBe('[removed]\nafter');
  expect(removeSecrets(`before ${pem.slice(0, half)}`, [])).toBe('before [removed]');
});

test.each([
  'adminTokenFile: /etc/krillmanager/token',
  'eabKeyId: kid-1',
  '--join-secret-file=/etc/krillmanager/join-secret',
  '10.0.0.1 [2026-12-23T03:04:05.678+00:00] a "GET /rrdp/notification.xml HTTP/1.1" 200',
])('%s is no secret', (text) => expect(removeSecrets(text, [])).toBe(text));

test('a part that fails has the reason in its file, and the others go on', async () => {
  const commands: Record<string, readonly Argv[]> = {
    hangs: [
      ['sh', '-c', 'echo begun; sleep 30'],
      ['sh', '-c', 'exit'],
      ['echo', 'next'],
    ],
    missing: [['no-such-program'], ['echo', 'next']],
    fails: [['sh', '-c', 'echo "glusterd is down" >&2; exit 1']],
    works: [['echo', 'fine']],
  };
  const parts = Object.entries(commands).map(([file, its]) => ({ file, commands: its }));
  const seen: string[] = [];
  const made = await makeReport(join(root, '-x'), {
    name: 'r',
    parts,
    secrets: [],
    collected: ({ file }) => seen.push(file),
    seconds: 1,
  });
  expect(seen.toSorted()).toEqual(Object.keys(commands).toSorted());
  expect(made.parts.map(({ problem }) => problem)).toEqual([
    'no answer within 1 s',
    'no-such-program is not installed',
    'glusterd is down',
    null,
  ]);
  const read = (part: string) => execFileSync('tar', ['-xzOf', made.file, `r/${part}`]).toString();
  expect(read('hangs')).toMatch(/begun\n✗ no answer within 1 s\n[^✗]*✗ left out.*\n\n.*\nnext\n/);
  expect(read('missing')).toMatch(/✗ no-such-program is not installed\n\n.*\nnext\n/);
  expect(read('works')).toBe('$ echo fine\nfine\n');
});
