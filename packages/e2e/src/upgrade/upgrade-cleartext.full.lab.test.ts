import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import { Cluster, ownRelease } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { previousRelease, releaseIn } from './previous-release.ts';

const place = { dir: '/var/tmp/krillmanager-lab-cleartext', net: '10.88.0', net6: 'fd88::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const store = '/srv/store';

jest.setTimeout(20 * minuteMs);
afterAll(() => lab.down());

const run = (script: string) => lab.sh('h1', script, { timeoutMs: 10 * minuteMs });
async function configureRclone(password: string): Promise<void> {
  await run(`mkdir -p /root/.config/rclone; cat >/root/.config/rclone/rclone.conf <<END
[store]
type = webdav
url = http://127.0.0.1:8080
off_site = true
[vault]
type = crypt
remote = store:
filename_encryption = off
password = $(rclone obscure '${password}')
password2 = $(rclone obscure 'a salt of the lab')
END`);
}

const storedBackups = async () =>
  (await run(`find ${store} -name 'backup-*.tgz.bin'`)).split('\n').filter(Boolean).toSorted();

async function changeRelease(argument: string, archive: string): Promise<string> {
  let output = '';
  await expectUndisturbed('upgrade', cluster, ['h1'], async () => {
    output = await run(`krillmanager upgrade ${argument} 2>&1`);
  });
  expect((await cluster.status('h1')).nodes).toMatchObject([{ release: releaseIn(archive) }]);
  return output;
}

beforeAll(async () => {
  cluster.release = await previousRelease();
  await cluster.prepare(['h1'], `${smallTestbed.configuration}backup: { remote: "vault:krill" }\n`);
  await configureRclone('');
  await run(`mkdir ${store}; systemd-run -q rclone serve webdav --addr=127.0.0.1:8080 ${store}`);
  await cluster.initWith([]);
  await cluster.awaitHealthy();
  await cluster.trust('h1');
  await run('krillmanager backup');
});

test('a remote with an empty password does not stop the upgrade, and gets no backup afterwards', async () => {
  await lab.push('h1', ownRelease(), '/root/next.tar.gz');
  await changeRelease('/root/next.tar.gz', ownRelease());
  const earlier = await storedBackups();
  expect(earlier).not.toEqual([]);
  expect(await lab.tryExec('h1', ['krillmanager', 'backup'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is empty'),
  });
  const { faults } = await eventually(
    () => cluster.status('h1'),
    ({ ok }) => !ok,
    2 * minuteMs,
  );
  expect(faults).toMatchObject([{ code: 'backup-not-encrypted' }]);
  expect(await storedBackups()).toEqual(earlier);
});

test("the changelog's step resumes the uploads, and the previous release accepts it after a rollback", async () => {
  await configureRclone('a password of the lab');
  expect(JSON.parse(await run('krillmanager backup --json'))).toMatchObject({ offSite: true });
  await changeRelease('--rollback', await previousRelease());
  expect(JSON.parse(await run('krillmanager backup --json'))).toMatchObject({ offSite: true });
  await cluster.awaitHealthy();
});
