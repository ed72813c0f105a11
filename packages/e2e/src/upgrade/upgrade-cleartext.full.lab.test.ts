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
const remote = '[store]\ntype = webdav\nurl = http://127.0.0.1:8080\noff_site = true\n';

jest.setTimeout(20 * minuteMs);
afterAll(() => lab.down());

const run = (script: string) => lab.sh('h1', script, { timeoutMs: 10 * minuteMs });
const configureRclone = (text: string) =>
  lab.sh('h1', 'mkdir -p /root/.config/rclone; cat >/root/.config/rclone/rclone.conf', {
    stdin: text,
  });
const storedBackups = async () =>
  (await run(`find ${store} -name 'backup-*.tgz'`)).split('\n').filter(Boolean).toSorted();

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
  await cluster.prepare(['h1'], `${smallTestbed.configuration}backup: { remote: "store:krill" }\n`);
  await configureRclone(remote);
  await run(`mkdir ${store}; systemd-run -q rclone serve webdav --addr=127.0.0.1:8080 ${store}`);
  await cluster.initWith([]);
  await cluster.awaitHealthy();
  await cluster.trust('h1');
  await run('krillmanager backup');
});

test('a remote without encryption does not stop the upgrade, and gets no backup afterwards', async () => {
  await lab.push('h1', ownRelease(), '/root/next.tar.gz');
  await changeRelease('/root/next.tar.gz', ownRelease());
  const earlier = await storedBackups();
  expect(earlier).not.toEqual([]);
  expect(JSON.parse(await run('krillmanager backup --json'))).toMatchObject({ offSite: false });
  const { faults } = await eventually(
    () => cluster.status('h1'),
    ({ ok }) => !ok,
    2 * minuteMs,
  );
  expect(faults).toMatchObject([{ code: 'backup-not-encrypted' }]);
  expect(await storedBackups()).toEqual(earlier);
});

test("the changelog's step resumes the uploads, and the previous release accepts it after a rollback", async () => {
  await configureRclone(`${remote}allow_cleartext = true\n`);
  expect(JSON.parse(await run('krillmanager backup --json'))).toMatchObject({ offSite: true });
  await changeRelease('--rollback', await previousRelease());
  expect(JSON.parse(await run('krillmanager backup --json'))).toMatchObject({ offSite: true });
  await cluster.awaitHealthy();
});
