import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import type { Terminal } from '@krillmanager/testkit/terminal';
import { Cluster, initWithoutBgp, ownPackage, wizardWithoutBgp } from '../harness/cluster.ts';

const place = { dir: '/var/tmp/krillmanager-lab-wizard', net: '10.73.0', net6: 'fd73::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const file = '/etc/krillmanager/krillmanager.yaml';
const minutes = 60_000;

jest.setTimeout(10 * minutes);

let terminal: Terminal | undefined;

beforeAll(async () => {
  await lab.down();
  await lab.up(1);
  // As the README says.
  await lab.push('h1', ownPackage(), '/root/krillmanager.deb');
  await lab.exec('h1', ['dpkg', '--install', '/root/krillmanager.deb']);
});
afterEach(() => terminal?.kill());
afterAll(() => lab.down());

/** Answers the pages, up to the question about the plan. */
async function answerPages(argv: readonly string[]): Promise<Terminal> {
  const shown = lab.terminal('h1', argv, 80);
  terminal = shown;
  await shown.answer('Servers:');
  await shown.answer('Krill:');
  await shown.answer('Repository:');
  await shown.answer('Name of your CA', 'example');
  await shown.answer("Krill's interface", 'krill.lab');
  await shown.answer('for RRDP', 'rrdp.lab');
  await shown.answer('for rsync', 'rsync.lab');
  await shown.shows('Certificates');
  shown.press('down');
  shown.press('down');
  await shown.answer("from the cluster's own TLS CA");
  await shown.answer('Who may');
  await shown.shows('only through an SSH tunnel');
  await shown.answer('Their addresses');
  await shown.shows('outage of:');
  shown.press('down');
  shown.press('enter');
  await shown.shows('Go on with this plan?');
  return shown;
}

test('without a terminal there is no question', async () => {
  const { code, stderr } = await lab.tryExec('h1', ['krillmanager', 'init']);
  expect(code).toBe(2);
  expect(stderr).toContain('there is no configuration');
});

test('Ctrl-C before the plan is accepted leaves nothing behind', async () => {
  const shown = await answerPages(['krillmanager', 'init']);
  shown.press('interrupt');
  expect(await shown.end()).toBe(3);
  expect(await lab.sh('h1', 'ls /etc/krillmanager 2>&1 || true')).not.toContain('yaml');
  expect(await lab.sh('h1', 'gluster volume list 2>&1')).toContain('No volumes');
});

test('the wizard takes a fresh server to a running Krill', async () => {
  const shown = await answerPages(wizardWithoutBgp);
  shown.press('enter');
  await shown.shows('The same without questions', 5 * minutes);
  expect(await shown.end()).toBe(0);
  expect(shown.text).toContain('KRILLMANAGER_KRILL_BGP is not saved');
  expect((await cluster.awaitHealthy('h1')).krill.node).toBe(cluster.ip('h1'));
  expect(await lab.exec('h1', [...initWithoutBgp, '--dry-run'])).toContain('nothing to do');
  expect(await cluster.krillConf('h1')).toContain('bgp_riswhois_enabled = false');
  expect(await cluster.krillConf('h1')).toContain('timing_publish_hours_before_next = 72');
});

test('edit applies a changed text, and keeps the file before', async () => {
  const edit = (editor: string) =>
    lab.tryExec('h1', ['env', `EDITOR=${editor}`, 'krillmanager', 'edit', '--yes'], {
      timeoutMs: 5 * minutes,
    });
  expect(await edit('true')).toMatchObject({ code: 0, stdout: 'Nothing changed.\n' });
  expect(await edit('false')).toMatchObject({ code: 1 });
  const wrong = await edit("sed -i '$arsync: { maxConnections: many }'");
  expect(wrong).toMatchObject({ code: 2, stderr: expect.stringContaining('found "many"') });
  expect(await edit("sed -i '$arsync: { maxConnections: 150 } # a small server'")).toMatchObject({
    code: 0,
  });
  expect(await lab.exec('h1', ['cat', file])).toContain('# a small server');
  expect(await lab.sh('h1', `cat ${file}.*`)).not.toContain('maxConnections');
  await cluster.awaitHealthy('h1');
});

test('the package does not go while the server is a member', async () => {
  const { code, stderr } = await lab.tryExec('h1', ['dpkg', '--remove', 'krillmanager']);
  expect([code, stderr]).toEqual([1, expect.stringContaining('member of a cluster')]);
  await cluster.awaitHealthy('h1');
});
