import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Terminal } from '@krillmanager/testkit/terminal';
import { Cluster, initWithoutBgp, ownPackage } from '../harness/cluster.ts';

const place = { dir: '/var/tmp/krillmanager-lab-wizard', net: '10.73.0', net6: 'fd73::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const file = '/etc/krillmanager/krillmanager.yaml';
const minutes = 60_000;

jest.setTimeout(10 * minutes);

let debianPackage: string;
let terminal: Terminal | undefined;

async function freshServers(hosts: readonly LabHost[]): Promise<void> {
  await lab.down();
  await lab.up(hosts.length);
  const install = async (host: LabHost) => {
    await lab.push(host, debianPackage, '/root/krillmanager.deb');
    await lab.exec(host, ['dpkg', '--install', '/root/krillmanager.deb']);
  };
  await Promise.all(hosts.map(install));
}

beforeAll(() => {
  debianPackage = ownPackage();
  return freshServers(['h1']);
});
afterEach(() => terminal?.kill());
afterAll(() => lab.down());

/** Types a command on a terminal. The variable keeps Krill from asking the Internet for BGP data. */
function type(host: LabHost, command: string): Terminal {
  terminal = lab.terminal(host, ['env', 'KRILLMANAGER_KRILL_BGP=false', ...command.split(' ')], 80);
  return terminal;
}

/** @returns the screen as one line, after the command has ended with this exit code */
async function ended(shown: Terminal, code = 0): Promise<string> {
  expect({ code: await shown.end(), screen: shown.text }).toEqual({ code, screen: shown.text });
  return shown.text.replaceAll(/\s+/g, ' ');
}

/** Answers the pages after the servers, up to the question about the plan. */
async function answerPages(
  shown: Terminal,
  { isPrivate = false, secrets = [] as readonly (readonly [string, string])[] } = {},
): Promise<void> {
  for (const [question, line] of secrets) await shown.answer(question, line);
  await shown.answer('Krill:');
  await shown.answer('Repository:');
  await shown.answer('Name of your CA', 'example');
  await shown.answer("Krill's interface", 'krill.lab');
  await shown.answer('for RRDP', 'rrdp.lab');
  await shown.answer('for rsync', 'rsync.lab');
  if (!isPrivate) {
    await shown.shows('Certificates');
    shown.press('down');
    shown.press('down');
    await shown.answer("from the cluster's own TLS CA");
  }
  await shown.answer('Who may');
  await shown.shows('only through an SSH tunnel');
  await shown.answer('Their addresses');
  await shown.shows('is down for:');
  shown.press('down');
  shown.press('enter');
  await shown.shows('Go on with this plan?');
}

test('without a terminal there is no question', async () => {
  const { code, stderr } = await lab.tryExec('h1', ['krillmanager', 'init']);
  expect(code).toBe(2);
  expect(stderr).toContain('there is no configuration');
});

test('Ctrl-C before the plan is accepted leaves nothing behind', async () => {
  const shown = type('h1', 'krillmanager init');
  await shown.answer('Servers:');
  await answerPages(shown);
  shown.press('interrupt');
  expect(await shown.end()).toBe(3);
  expect(await lab.sh('h1', 'ls /etc/krillmanager 2>&1 || true')).not.toContain('yaml');
  expect(await lab.sh('h1', 'gluster volume list 2>&1')).toContain('No volumes');
});

test('the wizard takes a fresh server to a running Krill', async () => {
  const shown = type('h1', 'krillmanager init');
  await shown.answer('Servers:');
  await answerPages(shown);
  shown.press('enter');
  await shown.shows('The same without questions', 5 * minutes);
  expect(await shown.end()).toBe(0);
  expect(shown.text).toContain('KRILLMANAGER_KRILL_BGP is not saved');
  expect(shown.text).toMatch(/Backups are only on these servers.*#off-site.*Nobody is paged/s);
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
  expect(await lab.sh('h1', `cat ${file}.[0-9]*`)).not.toContain('maxConnections');
  expect(await lab.sh('h1', `cat ${file}.draft-*`)).toContain('maxConnections: many');
  await cluster.awaitHealthy('h1');
});

test('the package does not go while the server is a member', async () => {
  const { code, stderr } = await lab.tryExec('h1', ['dpkg', '--remove', 'krillmanager']);
  expect([code, stderr]).toEqual([1, expect.stringContaining('member of a cluster')]);
  await cluster.awaitHealthy('h1');
});

describe('the three commands that form a cluster', () => {
  const initWith = (...slaves: readonly LabHost[]): string =>
    `krillmanager --slave-ips=${slaves.map((host) => cluster.ip(host)).join()} init`;

  const printed = new Map<LabHost, string>();
  const pasteFrom = (host: LabHost, from = host) =>
    [`Join secret of ${cluster.ip(host)}:`, String(printed.get(from))] as const;

  async function startSlave(host: LabHost): Promise<void> {
    expect(await ended(type(host, 'open-cluster-ports'))).toMatch(/^✓ open to the future nodes/);
    const screen = await ended(type(host, 'krillmanager --slave=1 init'));
    const [, line = ''] =
      /^Slave initialized\s+(Join secret: [\da-f]{32})\s[^!]*$/.exec(screen) ?? [];
    expect([line, screen]).toEqual([expect.stringContaining('Join secret'), screen]);
    printed.set(host, line);
  }

  async function expectNodes(...hosts: readonly LabHost[]): Promise<void> {
    const { nodes } = await cluster.awaitHealthy('h1', 5 * minutes);
    expect(nodes.map(({ ip }) => cluster.hostOf(ip))).toEqual(hosts);
  }

  beforeAll(async () => {
    await freshServers(['h1', 'h2', 'h3', 'h4']);
    await startSlave('h2');
    await startSlave('h3');
    await ended(type('h1', 'open-cluster-ports'));
  });

  test.each([
    ['--no-input', 'there is no configuration'],
    ['--yes', 'there is no configuration'],
    ['--json', 'there is no configuration'],
    ['--config=/root/missing.yaml', 'there is no configuration'],
    ['--private --no-input', 'add --wizard'],
    ['--wizard --yes', 'cannot be used with --yes'],
  ])('with %s, the master asks nothing', async (options, error) => {
    expect(await ended(type('h1', `${initWith('h2', 'h3')} ${options}`), 2)).toContain(error);
  });

  test('a wrong list is refused before the first question', async () => {
    expect(await ended(type('h1', initWith('h2')), 2)).toContain('at least three');
    expect(await ended(type('h1', initWith('h1', 'h2')), 2)).toContain('this server itself');
  });

  test('the wizard asks again after a wrong join secret, and takes --private', async () => {
    const shown = type('h1', `${initWith('h2', 'h3')} --private`);
    const again = ['has another one', pasteFrom('h2')[1]] as const;
    const secrets = [pasteFrom('h2', 'h3'), again, pasteFrom('h3')];
    await answerPages(shown, { isPrivate: true, secrets });
    shown.press('interrupt');
    const screen = await ended(shown, 3);
    expect(screen).toContain('mode: private');
    expect(
      screen.match(/✗ that is the wrong secret|✔ Join secret/g)?.map(([mark]) => mark),
    ).toEqual(['✗', '✔', '✔']);
  });

  test('the master asks for all but the servers, and forms the cluster', async () => {
    const shown = type('h1', initWith('h2', 'h3'));
    await answerPages(shown, { secrets: [pasteFrom('h2'), pasteFrom('h3')] });
    shown.press('enter');
    expect(await ended(shown)).not.toContain(pasteFrom('h2')[1].slice(-32));
    await expectNodes('h1', 'h2', 'h3');
  });

  test('each command can be run again', async () => {
    expect(await ended(type('h2', 'open-cluster-ports'))).toMatch(/^✓ open to .* only/);
    expect(await ended(type('h2', 'krillmanager --slave=1 init'))).toContain('already a member');
    expect(await ended(type('h1', `${initWith('h2', 'h3')} --dry-run`))).toContain('nothing to do');
  });

  test('a longer list adds a server', async () => {
    await startSlave('h4');
    const line = initWith('h2', 'h3', 'h4');
    expect(await ended(type('h1', `${line} --no-input`), 1)).toContain('lacks the join secret');
    const shown = type('h1', line);
    await shown.answer(...pasteFrom('h4'));
    await ended(shown);
    await expectNodes('h1', 'h2', 'h3', 'h4');
  });

  test('a shorter list removes one, which can then be terminated', async () => {
    const shown = type('h1', initWith('h3', 'h4'));
    await shown.answer('to go on:', `remove ${cluster.ip('h2')}`);
    await ended(shown);
    await lab.kill('h2');
    await expectNodes('h1', 'h3', 'h4');
    expect(await cluster.krillc('h4', 'list')).toContain('example');
  });
});
