import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { paths } from '@krillmanager/core';
import { ownPackage } from './proof/cluster.ts';
import { RelyingParty, type Validation } from './proof/relying-party.ts';
import { smallTestbed } from './proof/small-testbed.ts';
import { eventually } from './proof/until.ts';
import { runProgram } from './run-program.ts';

const program = fileURLToPath(new URL('../../../scripts/vm', import.meta.url));
const dir = '/var/tmp/krillmanager-vm';
/** Software emulation is ten times slower than this machine, or more. */
const patienceMs = 20 * 60_000;
const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(3 * patienceMs);

async function vm(command: string, script?: string, stdin?: string | Uint8Array): Promise<string> {
  const argv = [command, dir, ...(script === undefined ? [] : [script])];
  const options = { env: process.env, deadlineMs: patienceMs, ...(stdin && { stdin }) };
  const { code, stdout, stderr } = await runProgram(program, argv, options);
  if (code !== 0) throw new Error(`vm ${command} ${script}: ${code}\n${stdout}${stderr}`);
  return stdout;
}

/** Repeats a script until it succeeds. Each attempt costs the emulated processor seconds. */
const soon = (script: string, satisfies: (said: string) => boolean = () => true) =>
  eventually(() => sleep(10_000).then(() => vm('exec', script)), satisfies, patienceMs);

const countRoas = `rm -rf /tmp/rp; install -d -o _rpki-client /tmp/rp/cache /tmp/rp/out
  cd /var/lib/krillmanager/serving
  SSL_CERT_FILE=$PWD/tls/authority.pem rpki-client -c -t ta/ta.tal -d /tmp/rp/cache /tmp/rp/out >&2
  grep -c '^AS[0-9]' /tmp/rp/out/csv`;

const roaOf = (asn: number) =>
  JSON.stringify({ added: [{ asn, prefix: '10.0.0.0/24' }], removed: [] });
const token = '$(cat /var/lib/krillmanager/volume/krill/guard/admin-token)';
const api = `curl -fsSk -H "Authorization: Bearer ${token}" https://krill.lab/api/v1/cas/benchmark-0/routes`;

/** An SNTP server on the guest's loopback. It counts from the time in its argument. */
const timeServer = `import socket, struct, sys, time
offset = float(sys.argv[1]) + 2208988800 - time.monotonic()
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 123))
while True:
    asked, client = server.recvfrom(48)
    now = struct.pack("!Q", int((offset + time.monotonic()) * 2**32))
    server.sendto(bytes([0x24, 1, 4, 0xEC]) + bytes(8) + b"LOCL" + now + asked[40:] + now + now, client)
`;

async function expectWell(roas: number): Promise<void> {
  await soon('krillmanager status');
  await soon(countRoas, (said) => Number(said) === roas);
}

beforeAll(async () => {
  await vm('kill');
  await vm('new');
  await vm('boot');
  await soon('systemctl is-active docker glusterd');
});

afterAll(async () => {
  await vm('kill');
  rmSync(dir, { recursive: true, force: true });
});

test('the package forms a cluster of one, under AppArmor', async () => {
  await vm('exec', 'cat >k.deb && dpkg --install k.deb', readFileSync(ownPackage()));
  const configure = 'mkdir -p /etc/krillmanager; cat >/etc/krillmanager/krillmanager.yaml';
  await vm('exec', configure, smallTestbed.configuration);
  await vm('exec', 'open-cluster-ports --peers 10.94.0.15');
  // A step may miss its deadline on this processor. The manual says to run init again then.
  await soon('krillmanager init');
  await expectWell(first);
  const profile = await vm('exec', "docker inspect -f '{{.AppArmorProfile}}' krillmanager-nginx");
  expect(profile).toBe('docker-default\n');
});

test('it comes back after a reboot', async () => {
  const bootId = 'cat /proc/sys/kernel/random/boot_id';
  const before = await vm('exec', bootId);
  await vm('exec', 'systemd-run --on-active=1 systemctl reboot');
  await soon(bootId, (id) => id !== before);
  await expectWell(first);
});

test('it keeps a ROA through a power cut, six seconds after Krill has accepted it', async () => {
  await vm('exec', `${api} --json '${roaOf(64_999)}'`);
  await sleep(6000);
  await vm('kill');
  await vm('boot');
  await expectWell(first + 1);
  expect(await soon(api)).toContain('64999');
});

describe('with a time service', () => {
  let validators: readonly RelyingParty[] = [];
  const says = (text: string) => soon('krillmanager status || true', (said) => said.includes(text));
  const addRoa = (as: number) => soon(`${api} --json '${roaOf(as)}'; ${api} | grep ${as}`);
  const manifest = () =>
    vm('exec', `grep -m1 '"number"' ${paths.brick}/krill/data/ca_objects/benchmark-1.json`);

  /** They run on this machine, with its time and with their caches. */
  async function validatorsGet(...wanted: readonly number[]): Promise<void> {
    const isComplete = ({ vrps }: Validation): boolean =>
      vrps.filter((vrp) => !/AS6(4999|51..)$/.test(vrp)).length === first &&
      wanted.every((as) => vrps.includes(`10.0.0.0/24 => AS${as}`));
    for (const each of validators)
      await eventually(() => sleep(5000).then(() => each.run()), isComplete, patienceMs);
  }

  async function bootAt(by: string): Promise<void> {
    await vm('exec', 'sync');
    await vm('kill');
    await vm('boot', by);
    await says('It waits for a synchronised clock');
  }

  const correctClock = () =>
    vm(
      'exec',
      `systemd-run python3 /root/ntp.py ${Date.now() / 1000} && sleep 5 && systemctl restart systemd-timesyncd`,
    );

  beforeAll(async () => {
    await vm('exec', 'cat >/root/ntp.py', timeServer);
    await vm(
      'exec',
      'echo NTP=127.0.0.1 >>/etc/systemd/timesyncd.conf; systemctl enable systemd-timesyncd',
    );
    const [authority, tal] = [`${dir}/ca.pem`, `${dir}/ta.tal`];
    writeFileSync(authority, await vm('exec', `cat ${paths.serving}/tls/authority.pem`));
    writeFileSync(tal, await vm('exec', `cat ${paths.serving}/ta/ta.tal`));
    const repository = { ip: '127.94.0.1', names: ['rrdp.lab', 'rsync.lab'], authority, tal };
    validators = (['rpki-client', 'routinator'] as const).map(
      (name) => new RelyingParty(name, 'rrdp', repository),
    );
    await validatorsGet();
  });
  afterAll(() => {
    for (const each of validators) each.remove();
  });

  test('nothing is reissued two hours ahead, and all once the clock has gone back', async () => {
    const before = await manifest();
    await bootAt('+2 hours');
    await addRoa(65_101);
    expect(await manifest()).toBe(before);
    await correctClock();
    await validatorsGet(65_101);
    expect(await manifest()).not.toBe(before);
    await soon('krillmanager status');
  });

  test('after a boot 100 days ahead, and one with the right time, all becomes valid', async () => {
    await bootAt('+100 days');
    await addRoa(65_102);
    // Otherwise timesyncd would move the clock ahead again at the boot.
    await vm('exec', 'systemctl stop systemd-timesyncd; rm /var/lib/systemd/timesync/clock');
    await bootAt('now');
    await says("behind Krill's data");
    await correctClock();
    await addRoa(65_103);
    await validatorsGet(65_102, 65_103);
    await soon('krillmanager status');
  });
});

test('AppArmor has denied nothing', async () => {
  const audit = await vm(
    'exec',
    'journalctl --quiet --grep apparmor= _TRANSPORT=audit + _TRANSPORT=kernel',
  );
  expect(audit).toContain('apparmor="STATUS"');
  expect(audit).not.toContain('apparmor="DENIED"');
});
