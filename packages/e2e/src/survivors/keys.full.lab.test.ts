/** h3 is the arbiter, so no majority of bricks can decide about a key. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { keyId } from '@krillmanager/krill-data/key-file';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { survivorLab } from './survivor-cases.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-keys',
  net: '10.33.0',
  net6: 'fd33::',
});
const { lab, onBrick, addRoa, expectAllServed } = survivorLab(cluster, {
  hosts: ['h1', 'h2', 'h3'],
  steady: 'h1',
  victim: 'h3',
  absent: 'h2',
  storage: `{ arbiter: ${cluster.ip('h3')} }`,
});

const keys = 'krill/data/keys';
const dataHosts = ['h1', 'h2'] as const;
const longCommand = { timeoutMs: 8 * minuteMs };

const succeeds = async (host: LabHost, script: string): Promise<boolean> =>
  (await lab.tryExec(host, ['sh', '-c', script])).code === 0;
const awaitStored = (host: LabHost, timeoutMs = 5 * minuteMs) =>
  eventually(
    () => succeeds(host, `diff -r -x '*.damaged' ${paths.keyStore}/* ${paths.brick}/${keys}`),
    Boolean,
    timeoutMs,
  );
const events = () => lab.sh('h1', 'krillmanager events || true');
const faultCodes = async () => (await cluster.status('h1')).faults?.map(({ code }) => code) ?? [];
/** An agent checks its keys half a minute after its start, and otherwise every two minutes. */
const hurry = (host: LabHost) => lab.sh(host, 'systemctl restart krillmanager-agent');

test('the only data brick is a source, although it has missed a failover', async () => {
  await cluster.moveKrillOff('h2', 'h3');
  await cluster.awaitWhole();
  await lab.kill('h1');
  await eventually(() => succeeds('h2', 'timeout 20 krillc list'), Boolean, 3 * minuteMs);
  await lab.kill('h2');
  await lab.boot('h1');
  await addRoa();
  await lab.boot('h2');
  await cluster.awaitWhole();
  await expectAllServed('h2');
});

test('a new key is in the store of each data brick within a minute, and none on the arbiter', async () => {
  await lab.sh('h1', 'krillc add --ca fresh');
  for (const host of dataHosts) await awaitStored(host, minuteMs);
  const modes = `cd ${paths.keyStore}; find * -printf '%y %m %u\\n' | sort -u`;
  expect(await lab.sh('h1', modes)).toBe('d 700 root\nf 600 root\n');
  expect(await succeeds('h3', `test ! -e ${paths.keyStore}`)).toBe(true);
});

test('a comparison repairs a damaged command beside the arbiter', async () => {
  const command = 'krill/data/cas/benchmark-0/command-1.json';
  const content = await onBrick('h1', `cat ${command}; printf x 1<>${command}`);
  expect(await lab.sh('h1', 'krillmanager compare-copies')).toContain('The bricks agree');
  expect(await onBrick('h1', `cat ${command}`)).toBe(content);
});

test('a key that is damaged on a brick and in its store comes back from the other node', async () => {
  const id = (await onBrick('h1', `ls -t ${keys} | head -1`)).trim();
  const text = await onBrick('h1', `cat ${keys}/${id}`);
  await onBrick(
    'h1',
    `for file in ${keys}/${id} ${paths.keyStore}/*/${id}; do printf x 1<>$file; done`,
  );
  await eventually(
    () => onBrick('h1', `cat ${keys}/${id}`),
    (now) => now === text,
    5 * minuteMs,
  );
  await awaitStored('h1');
  expect(await events()).toContain(`had no intact copy: the key ${id} of CA fresh`);
});

test('Krill signs again after it has started without any key', async () => {
  const signerCount = async () => Number(await onBrick('h1', 'ls krill/data/signers | wc -l'));
  for (const host of dataHosts) await lab.sh(host, 'systemctl stop krillmanager-agent');
  await lab.sh('h3', `rm ${paths.volume}/${keys}/*`);
  await lab.sh('h3', 'docker service update --force --detach krillmanager-krill');
  const registersSigner = async () =>
    (await succeeds('h3', 'timeout 20 krillc add --ca meanwhile; true')) &&
    (await signerCount()) === 2;
  await eventually(registersSigner, Boolean, 3 * minuteMs);
  for (const host of dataHosts) await hurry(host);

  await eventually(signerCount, (count) => count === 1, 5 * minuteMs);
  await addRoa();
  await expectAllServed('h2');
  expect((await events()).match(/key-restart/g)).toHaveLength(1);
  await cluster.awaitWhole();
});

test("without any copy of the repository's key, backups go on, and the runbook brings it back", async () => {
  await lab.sh(
    'h1',
    'krillmanager backup /root/backup.tgz; cp /root/backup.tgz /root/complete.tgz',
  );
  const firstCommand = JSON.parse(await onBrick('h1', 'cat krill/data/pubd/0/command-0.json'));
  const id = keyId(firstCommand.effect.init.id_cert.public_key);
  for (const host of dataHosts) await lab.sh(host, 'systemctl stop krillmanager-agent');
  await lab.sh('h1', `rm ${paths.volume}/${keys}/${id}`);
  for (const host of dataHosts) await lab.sh(host, `rm ${paths.keyStore}/*/${id}`);
  for (const host of dataHosts) await hurry(host);
  await eventually(faultCodes, (codes) => codes.includes('key-lost'), 5 * minuteMs);

  const backup = await lab.tryExec('h1', ['krillmanager', '--yes', 'backup', '/root/backup.tgz']);
  const audit = await lab.tryExec('h1', ['krillmanager', 'audit']);
  const named = expect.stringContaining(`the key ${id} of the publication server`);
  expect([backup.code, backup.stderr, audit.code, audit.stdout]).toEqual([1, named, 1, named]);
  await lab.sh('h1', 'cmp /root/backup.tgz /root/complete.tgz');
  const trial = 'krillmanager restore --dry-run /root/backup.incomplete.tgz 2>&1';
  expect(await lab.sh('h1', trial, longCommand)).toEqual(named);

  const page = readFileSync(new URL('../../../../docs/runbooks/key-lost.md', import.meta.url));
  const [, script = ''] = /```sh\n(.*?)```/s.exec(String(page)) ?? [];
  await lab.sh('h1', script.replace(/id=\w+ backup=\S+/, `id=${id} backup=/root/complete.tgz`));
  await eventually(faultCodes, (codes) => !codes.includes('key-lost'), 5 * minuteMs);
  await addRoa();
  await expectAllServed('h2');
  await cluster.awaitWhole();
});

test('a restore of an incomplete backup takes the key from a store', async () => {
  const restore = 'krillmanager --yes restore /root/backup.incomplete.tgz 2>&1';
  expect(await lab.sh('h1', restore, longCommand)).not.toContain('is incomplete');
  await lab.sh('h1', 'krillmanager backup');
  await cluster.awaitWhole();
});

test('the only data brick gets a lost key back while the other is absent', async () => {
  const id = (await onBrick('h1', `ls -t ${keys} | head -1`)).trim();
  await lab.kill('h2');
  await onBrick('h1', `find . -samefile ${keys}/${id} -delete; sync`);
  await eventually(
    () => succeeds('h1', `test -s ${paths.brick}/${keys}/${id}`),
    Boolean,
    5 * minuteMs,
  );
  await lab.boot('h2');
  await cluster.awaitWhole();
  expect(await lab.sh('h1', 'krillmanager compare-copies')).toContain('The bricks agree');
});
