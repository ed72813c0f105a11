import { globSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { Lab, type LabHost } from '@krillmanager/testkit/lab';
import { secretFile, startSlave, unreadyServers } from './testing/unready-servers.ts';

const lab = new Lab({ dir: '/var/tmp/krillmanager-lab-refused', net: '10.66.0', net6: 'fd66::' });
const root = fileURLToPath(new URL('../../..', import.meta.url));
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const ip = (host: LabHost): string => `${lab.place.net}.${host.slice(1)}`;
const slaves = [ip('h2'), ip('h3')];

jest.setTimeout(3 * minuteMs);

beforeAll(async () => {
  await lab.down();
  await lab.up(3);
  const [archive = ''] = globSync(`${root}dist/krillmanager-*.tar.gz`);
  await Promise.all(
    hosts.map(async (host) => {
      await lab.push(host, archive, '/root/release.tar.gz');
      await lab.sh(
        host,
        'mkdir /root/release; tar -xzf /root/release.tar.gz -C /root/release; /root/release/*/install',
      );
      await lab.sh(host, `echo ${'secret'.repeat(6)} | install -m 600 /dev/stdin ${secretFile}`);
    }),
  );
}, 10 * minuteMs);
afterAll(() => lab.down(), minuteMs);

/** Everything that `init` would change on a host. A waiting agent loads its images by itself. */
const traces = `
  docker info --format '{{.Swarm.LocalNodeState}} {{.Containers}}' 2>/dev/null || true
  gluster --mode=script pool list 2>/dev/null | awk '{print $2}' || true
  gluster --mode=script volume list 2>/dev/null || true
  cat /etc/hosts; mount | grep glusterfs || true; find /srv/krillmanager -maxdepth 2 | sort
  systemctl is-enabled krillmanager-agent || true; ls -I loading.json /var/lib/krillmanager/local 2>/dev/null || true`;

const allTraces = () => Promise.all(hosts.map((host) => lab.sh(host, traces)));

/** The exit code and the output for the operator, with values masked that differ between runs. */
async function output(host: LabHost, ...argv: readonly string[]): Promise<string> {
  // The hosts' own names are not public.
  const program = [
    'env',
    'KRILLMANAGER_DOMAINS=rpki.lab',
    'KRILLMANAGER_KRILL_BGP=false',
    'krillmanager',
  ];
  const { code, stdout, stderr } = await lab.tryExec(host, [...program, ...argv]);
  return `exit ${code}\n${stdout}${stderr}`.replaceAll(/\d+ MiB free/g, 'N MiB free');
}

const init = (...options: readonly string[]) =>
  output('h1', 'init', '--private', `--join-secret-file=${secretFile}`, ...options);
const both = `--slave-ips=${slaves.join(',')}`;

/** Runs a command that must be refused, and checks that it changed nothing. */
async function refused(run: () => Promise<string>): Promise<string> {
  const before = await allTraces();
  const answer = await run();
  expect(await allTraces()).toEqual(before);
  return answer;
}

describe('a list that cannot be', () => {
  test.each([
    ['itself among its slaves', `--slave-ips=${ip('h1')},${ip('h2')}`],
    ['two nodes', `--slave-ips=${ip('h2')}`],
  ])('%s', async (_what, list) => {
    expect(await refused(() => init(list))).toMatchSnapshot();
  });

  test('given by somebody who is not root', async () => {
    const argv = ['setpriv', '--reuid=65534', '--clear-groups', 'krillmanager', 'init', both];
    const { code, stderr } = await lab.tryExec('h1', argv);
    expect(`exit ${code}\n${stderr}`).toMatchSnapshot();
  });
});

describe('slaves that do not answer', () => {
  test('one that cannot be reached is named at once', async () => {
    const list = `--slave-ips=${ip('h2')},${lab.place.net}.77`;
    expect(await refused(() => init(list))).toMatchSnapshot();
  });

  test('those without an agent are waited for, and named', async () => {
    expect(await refused(() => init(both, '--wait-slaves=2'))).toMatchSnapshot();
  });
});

describe('servers that are not ready are all named, each with what to do', () => {
  beforeAll(async () => {
    for (const host of ['h2', 'h3'] as const) await lab.sh(host, startSlave);
  });

  test.each(
    unreadyServers(ip).map((rows) => [rows.map(({ what }) => what).join('; '), rows] as const),
  )('%s', async (_what, rows) => {
    for (const { on, first } of rows) if (first) await lab.sh(on, first);
    for (const { on, make } of rows) await lab.sh(on, make);
    const answer = (await refused(() => init(both))).replace(/^Waiting for .*\n/gm, '');
    for (const { on, repair } of rows) await lab.sh(on, repair);
    for (const { finding } of rows) expect(answer).toContain(finding);
    expect(answer).toMatchSnapshot();
  });

  test('a dry run changes nothing, and finds that now they are', async () => {
    const plan = await refused(() => init(both, '--dry-run'));
    expect(plan).toMatch(/exit 0\nImpact: .*\n1\. start the agent on/);
  });
});

describe('what a slave is told', () => {
  test.each([
    [['--slave=1', '--master=here', 'init']],
    [['--slave=1', '--join-secret-file=/etc/hostname', 'init']],
  ])('%j', async (argv) => {
    expect(await refused(() => output('h2', ...argv))).toMatchSnapshot();
  });

  test('to let in one master only: its ports are closed until that proves its secret', async () => {
    await lab.exec('h2', ['krillmanager', '--slave=1', `--master=${ip('h1')}`, 'init']);
    const tried = await Promise.all(
      (['h1', 'h3'] as const).map((host) =>
        lab.tryExec(host, ['timeout', '2', 'bash', '-c', `</dev/tcp/${ip('h2')}/24007`]),
      ),
    );
    expect(tried.map(({ code }) => code)).toEqual([124, 124]);
  });
});
