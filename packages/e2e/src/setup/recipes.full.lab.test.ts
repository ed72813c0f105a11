import { randomBytes } from 'node:crypto';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { routinator } from '@krillmanager/testkit/relying-party';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { unpacked } from '@krillmanager/testkit/unpacked';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster, ownPackage } from '../harness/cluster.ts';
import { openKrill } from '../harness/krill-login.ts';
import { blocksOf } from '../harness/manual.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-recipes', net: '10.91.0', net6: 'fd91::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const dir = temporaryDirectory();

jest.setTimeout(30 * minuteMs);

/** The URIs of a plain Krill without a web server in front. */
const configuration = `${smallTestbed.configuration}uris: { rrdpPath: /, rrdpPort: 3000, rsyncModule: rpki/data }\n`;

/** Takes the place of ssh, whose last two arguments are the address and the command. */
const ssh = `#!/bin/bash
address=\${*: -2:1}
exec ${join(import.meta.dirname, '../../../../scripts/lab')} exec "h\${address##*.}" -- sh -c "\${*: -1}"
`;

beforeAll(async () => {
  await lab.down();
  await lab.up(hosts.length);
  writeFileSync(join(dir, 'cluster.yml'), blocksOf('ansible.md', 'yaml')[0] ?? '');
  writeFileSync(
    join(dir, 'reboot.yml'),
    blocksOf('ansible.md', 'yaml', 'A rolling reboot')[0] ?? '',
  );
  writeFileSync(join(dir, 'join-secret'), randomBytes(32).toString('hex'));
  writeFileSync(join(dir, 'krillmanager.yaml'), configuration);
  writeFileSync(join(dir, 'ssh'), ssh, { mode: 0o755 });
  copyFileSync(ownPackage(), join(dir, 'krillmanager.deb'));
});
afterAll(async () => {
  await lab.down();
}, 5 * minuteMs);

/** Runs the playbook with an inventory of these hosts. @returns its output */
async function play(
  servers: readonly LabHost[],
  giveUp?: LabHost,
  section?: string,
): Promise<string> {
  const [group] = (blocksOf('ansible.md', 'ini')[0] ?? '').split('\n');
  const addresses = servers.map((host) => cluster.ip(host));
  writeFileSync(join(dir, 'inventory'), [group, ...addresses].join('\n'));
  const root = unpacked('ansible');
  const env = {
    ...process.env,
    ...{ LAB_DIR: place.dir, LAB_NET: place.net, LAB_NET6: place.net6 },
    LC_ALL: 'C.UTF-8',
    PYTHONPATH: `${root}/usr/lib/python3/dist-packages`,
    ANSIBLE_HOME: dir,
    ANSIBLE_REMOTE_USER: 'root',
    ANSIBLE_SSH_EXECUTABLE: join(dir, 'ssh'),
    ANSIBLE_SSH_TRANSFER_METHOD: 'piped',
    ANSIBLE_PIPELINING: '1',
  };
  const command = blocksOf('ansible.md', 'sh', section)[0]?.trim();
  const consent = giveUp === undefined ? '' : `-e give_up=${cluster.ip(giveUp)}`;
  const script = `cd ${dir}; /usr/bin/python3 ${root}/usr/bin/${command} ${consent}`;
  const { stdout, stderr } = await runProgram('sh', ['-c', `(${script}) </dev/null 2>&1 | cat`], {
    env,
    timeoutMs: 25 * minuteMs,
  });
  return stdout + stderr;
}

/** The playbook has to succeed. @returns the number of changes on each host */
async function changesOf(servers: readonly LabHost[], giveUp?: LabHost) {
  const output = await play(servers, giveUp);
  if (output.match(/unreachable=0 +failed=0/g)?.length !== servers.length) throw new Error(output);
  return [...output.matchAll(/ changed=(\d+)/g)].map(([, changes]) => Number(changes));
}

const nodesNow = async () => (await cluster.awaitWhole()).nodes.map(({ ip }) => ip).toSorted();
const addresses = hosts.map((host) => cluster.ip(host));

test('Ansible forms a cluster of one, and a second run changes nothing', async () => {
  expect(await changesOf(['h1'])).toEqual([6]);
  expect(await nodesNow()).toEqual([cluster.ip('h1')]);
  expect(await changesOf(['h1'])).toEqual([0]);
  await cluster.trust('h1');
});

test('Ansible adds two servers, and a second run changes nothing', async () => {
  expect(await changesOf(hosts)).toEqual([1, 6, 6]);
  expect(await nodesNow()).toEqual(addresses);
  expect(await changesOf(hosts)).toEqual([0, 0, 0]);
});

test('Ansible reboots one server after the other', async () => {
  const bootIds = () =>
    Promise.all(hosts.map((host) => lab.sh(host, 'cat /proc/sys/kernel/random/boot_id')));
  const before = await bootIds();
  const output = await play(hosts, undefined, 'A rolling reboot');
  expect(output.match(/unreachable=0 +failed=0/g)?.length === hosts.length || output).toBe(true);
  expect(new Set([...before, ...(await bootIds())]).size).toBe(2 * hosts.length);
  expect(await lab.sh('h1', 'krillmanager status')).not.toContain('drained');
});

test('Ansible removes no node that it was not asked to give up', async () => {
  const output = await play(['h1'], 'h2');
  expect(output).toContain('needs a confirmation');
  expect(output).not.toContain('stdout_lines');
  expect(await nodesNow()).toEqual(addresses);
});

test('Ansible opens the ports in a ufw that was enabled afterwards', async () => {
  await lab.push('h2', unpacked('firewalls'), '/root/firewalls');
  // The kernel's settings and its log belong to the machine.
  await lab.sh(
    'h2',
    `cd /root/firewalls; find . -name ufw -prune | tar -cT- | tar -xC / --keep-directory-symlink
    sed -i 's/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw; ufw logging off; ufw --force enable`,
  );
  const ask = ['curl', '-skm3', '-o/dev/null', '--noproxy', '*', `https://${cluster.ip('h2')}/`];
  expect((await lab.tryExec('h1', ask)).code).not.toBe(0);
  expect(await changesOf(hosts)).toEqual([0, 1, 0]);
  await lab.exec('h1', ask);
  await lab.sh('h2', 'ufw disable');
  await cluster.awaitWhole();
});

test('Ansible replaces the reinstalled first server, but only if it is asked to', async () => {
  await lab.kill('h1');
  await lab.wipe('h1');
  await lab.boot('h1');
  await eventually(
    () => lab.sh('h2', 'docker node ls'),
    (nodes) => nodes.includes('Down'),
    2 * minuteMs,
  );
  expect(await play(hosts)).toContain('needs a confirmation');
  await changesOf(hosts, 'h1');
  expect(await nodesNow()).toEqual(addresses);
  expect(await changesOf(hosts)).toEqual([0, 0, 0]);
});

test('validators get a repository with other URIs from each node', async () => {
  const roas = smallTestbed.cas * smallTestbed.roas;
  const validators = ['rpki-client', 'routinator', 'fort'] as const;
  for (const [at, host] of hosts.entries()) {
    const names = isFull ? validators : validators.slice(at, at + 1);
    await cluster.rsyncFollows(host);
    for (const name of names) {
      for (const transport of ['rrdp', 'rsync'] as const) {
        const { vrps, log } = await cluster.validate(host, name, transport);
        expect(vrps.length === roas || log).toBe(true);
      }
    }
    expect((await cluster.served(host, '1h')).rrdp).toBeGreaterThanOrEqual(names.length);
    // The port of the URIs also leads to Krill, for publishers that know it by that address.
    await lab.sh(host, 'curl -fsk https://krill.lab:3000/health');
  }
  const { stdout } = await lab.tryExec('h1', ['krillmanager', 'probe']);
  console.log(stdout);
  expect(stdout).toContain('https://rrdp.lab:3000/notification.xml');
  expect(await lab.sh('h1', 'nft list table inet krillmanager')).toMatch(/9653.* drop/);
});

const run = (script = '') => lab.sh('h2', `cd /root; ${script}`);
const shows = (ca: string, text: string) =>
  eventually(
    () => run(`krillc show --ca ${ca}`),
    (shown) => shown.includes(text),
    4 * minuteMs,
  );
const vrps = (isWanted: (found: readonly string[]) => boolean) =>
  eventually(
    async () => (await cluster.validate('h3', 'routinator', 'rrdp')).vrps,
    isWanted,
    2 * minuteMs,
  );
const own = '10.0.0.0/16 => AS64496';

test('a customer gets a CA, manages only its ROAs, and leaves', async () => {
  const page = 'host-a-customer.md';
  const blocks = blocksOf(page, 'sh', 'The CA runs in your Krill');
  const [publish = '', adopt = '', roa, addUser = ''] = blocks;
  const [end] = blocksOf(page, 'sh', 'Remove the customer');
  // The page begins with a CA that has resources.
  const ours = (publish + adopt).replaceAll('example', 'testbed').replaceAll('customer', 'example');
  await run(ours.replace('10.1.0.0/16', '10.0.0.0/8 --asn AS64496'));
  await shows('example', '10.0.0.0/8');
  await run('krillc roas update --ca example --add "10.0.0.0/16 => 64496"');

  await run(publish + adopt);
  await shows('customer', '10.1.0.0/16');
  await run(roa);
  await vrps((found) => found.includes('10.1.0.0/16 => AS64500'));

  const password = 'that of the customer';
  await lab.sh('h1', addUser, { stdin: password, timeoutMs: 10 * minuteMs });
  const browser = await openKrill(cluster.ip('h3'), cluster.outside);
  try {
    await browser.logIn('noc@customer.example', password);
    await browser.shows('10.1.0.0/16');
    expect(await browser.addRoa('customer', '10.1.0.0/24', 64_500)).toBe(200);
    expect(await browser.addRoa('example', '10.0.0.0/24', 64_500)).toBe(403);
  } finally {
    await browser.close();
  }

  await run(end);
  await vrps((found) => found.includes(own) && !found.join().includes('AS64500'));
  await cluster.awaitHealthy();
});

test('a key is rolled, and the ROA stays valid', async () => {
  const [begin, activate, backup] = blocksOf('tasks-in-krill.md', 'sh', 'Key rollover');
  const crls = () => lab.sh('h3', `ls ${paths.publish}/rsync/current/data/example/0/ | grep crl`);
  const before = await crls();
  await run(begin);
  await shows('example', 'State: roll phase 2');
  expect(await vrps(() => true)).toContain(own);
  await run(activate);
  expect(await vrps(() => true)).toContain(own);
  await shows('example', 'State: active');
  await eventually(crls, (now) => !now.includes(before), 2 * minuteMs);
  expect(await vrps(() => true)).toContain(own);
  expect(await run(backup)).toContain('It contains private keys');
});

test('an ASPA object is published, changed and withdrawn', async () => {
  const [add, change, remove] = blocksOf('tasks-in-krill.md', 'sh', 'ASPA');
  await lab.push('h3', routinator(), '/usr/local/bin/routinator');
  const script = `routinator --no-rir-tals --extra-tals-dir=${paths.serving}/ta --allow-dubious-hosts --fresh \
    --rrdp-root-cert=${paths.serving}/tls/authority.pem -r /tmp/routinator vrps --format json`;
  const providers = (wanted: string) =>
    eventually(
      async () =>
        JSON.parse(await lab.sh('h3', script))
          .aspas.flatMap((each: { providers: string[] }) => each.providers)
          .join(),
      (found) => found === wanted,
      2 * minuteMs,
    );
  expect(await run(add)).toContain('AS64496 => AS64500, AS64501');
  await providers('AS64500,AS64501');
  await run(change);
  await providers('AS64500,AS64502');
  await run(remove);
  await providers('');
});

test('Ansible replaces a dead server by one with another address', async () => {
  const servers = ['h1', 'h2', 'h4'] as const;
  await lab.up(4);
  await lab.kill('h3');
  await changesOf(servers, 'h3');
  expect(await nodesNow()).toEqual(servers.map((host) => cluster.ip(host)));
  expect(await changesOf(servers)).toEqual([0, 0, 0]);
});
