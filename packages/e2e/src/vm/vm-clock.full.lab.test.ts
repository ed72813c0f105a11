import { execFileSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { clockAwaitedMs, parseIp } from '@krillmanager/core';
import { krillPathsBelow } from '@krillmanager/supervisor/paths';
import { krillBuild } from '@krillmanager/supervisor/testing/krill-build';
import { settingsWith } from '@krillmanager/supervisor/testing/local-krill';
import { quickKeys } from '@krillmanager/testkit/quick-keys/quick-keys';
import { RelyingParty } from '@krillmanager/testkit/relying-party';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { LocalNginx } from '../web/local-nginx.ts';
import { removeVm, soon, timeoutMs, vm } from './vm.ts';

// Krill, its supervisor, krillsync and systemd-timesyncd have the VM's clock. NGINX serves their files
// on this machine. The validators have the true time, and keep their caches throughout.

jest.setTimeout(2 * timeoutMs);

const [ip, dir, paths] = ['127.94.0.1', temporaryDirectory(), krillPathsBelow('/')];
const nginx = new LocalNginx(ip, dir);
const settings = {
  ...settingsWith({ cas: 2, roas: 1 }),
  nodes: [parseIp('10.94.0.15')],
};
let validators: readonly RelyingParty[] = [];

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

const krill = krillBuild('patched');
const patches = `KRILLMANAGER_KRILL_PATCHES=${krill.environment.KRILLMANAGER_KRILL_PATCHES}`;

const collectPrograms = `
  node_modules/.bin/rolldown ${import.meta.dirname}/guest-node.ts --platform=node --format=esm --no-code-splitting --log-level=silent \\
    --file=${dir}/guest-node.mjs
  cp dist/krillsync ${dir}/
  cp ${quickKeys()} ${dir}/quick-keys.so
  ls ${dir}/* "${krill.programs}"/* ${process.execPath}`;

const service = (name: string, command: string): string => `
  printf '%s\\n' '[Service]' 'ExecStart=${command}' Restart=always '[Install]' WantedBy=multi-user.target \\
    >/etc/systemd/system/${name}.service
  systemctl enable --now ${name}`;

const setUp = `set -e
  systemctl disable --now docker.socket docker containerd glusterd
  mkdir -p ${paths.data} ${paths.trustAnchor} ${paths.krill}/guard
  echo '{"id":"vm","epoch":1}' >${paths.sentinel}
  echo '${JSON.stringify(settings)}' >${paths.settings}
  echo '{"id":"1"}' >${paths.permit}
  echo secret >${paths.token}
  cat >/root/ntp.py
  ${service('krill', `env ${patches} LD_PRELOAD=/usr/local/bin/quick-keys.so node /usr/local/bin/guest-node.mjs`)}
  ${service('krillsync', `krillsync https://rrdp.lab/rrdp/notification.xml --source-uri-base=${paths.data}/repo/rrdp/ --state-dir=/publish/state --rrdp-dir=/publish/rrdp --rsync-dir=/publish/rsync --rsync-skip-bad --watch`)}`;

const krillc = `KRILL_CLI_SERVER=unix://${paths.socket} krillc`;
const reports = (file: string, text: string) => soon(`cat ${file}`, (all) => all.includes(text));
const manifest = () => vm('exec', `grep -m1 '"number"' ${paths.data}/ca_objects/benchmark-1.json`);
const addRoa = (as: number) =>
  vm('exec', `${krillc} roas update --ca benchmark-0 --add '10.0.0.0/24 => ${as}'`);

async function vrpsOf(validator: RelyingParty): Promise<string> {
  await sleep(5000);
  const input = Buffer.from(await soon('tar -czC / publish/rrdp | base64'), 'base64');
  execFileSync('tar', ['-xzC', dir, '--warning=no-timestamp'], { input });
  return String((await validator.run()).vrps);
}

async function configured(): Promise<string> {
  const roas = await vm('exec', `for ca in 0 1; do ${krillc} roas list --ca benchmark-$ca; done`);
  const found = [...roas.matchAll(/^(\S+\/\d+)\S* => (\d+)/gm)];
  expect(found.length).toBeGreaterThan(1);
  return String(found.map(([, prefix, as]) => `${prefix} => AS${as}`).sort());
}

async function validatorsAgree(): Promise<void> {
  const wanted = await configured();
  for (const each of validators)
    await eventually(
      () => vrpsOf(each),
      (vrps) => vrps === wanted,
      timeoutMs,
    );
}

async function validatorsDisagree(): Promise<void> {
  for (const each of validators) expect(await vrpsOf(each)).not.toBe(await configured());
}

/** No time server answers. So Krill waits, and then starts with the hardware clock's time. */
async function bootAt(time: string): Promise<void> {
  await vm('exec', 'sync');
  await vm('kill');
  await vm('boot', time);
  await reports(paths.troubles, 'It waits for a synchronised clock');
  // On a busy machine, the boot alone may take that long.
  const upSeconds = Number.parseFloat(await vm('exec', 'cat /proc/uptime'));
  expect(1000 * upSeconds).toBeGreaterThan(clockAwaitedMs);
}

async function correctClock(): Promise<void> {
  const serve = `systemd-run python3 /root/ntp.py ${Date.now() / 1000}`;
  await vm('exec', `${serve} && sleep 5 && systemctl restart systemd-timesyncd`);
  await reports(paths.troubles, '"faults":[],"notes":[]');
}

beforeAll(async () => {
  await vm('kill');
  await vm('new');
  const programs = execFileSync('sh', ['-ec', collectPrograms], { encoding: 'utf8' });
  for (const file of programs.trim().split('\n')) await vm('install', file);
  await vm('boot');
  await soon('true');
  await vm('exec', setUp, timeServer);
  await reports(paths.state, '"initialised"');
  await vm(
    'exec',
    'echo NTP=127.0.0.1 >>/etc/systemd/timesyncd.conf; systemctl enable systemd-timesyncd',
  );
  const names = Object.values(settings.domains);
  await nginx.start(settings, await servingCertificates(names));
  await nginx.write('ta/ta.tal', await vm('exec', `cat ${paths.trustAnchor}/ta.tal`));
  const anchor = await vm('exec', `cat ${paths.trustAnchor}/ta.cer.b64`);
  writeFileSync(`${nginx.serving}/ta/ta.cer`, anchor, 'base64');
  const [tlsCa, tal] = [`${nginx.serving}/tls/authority.pem`, `${nginx.serving}/ta/ta.tal`];
  chmodSync(dir, 0o755);
  validators = (['rpki-client', 'routinator'] as const).map(
    (name) => new RelyingParty(name, 'rrdp', { ip, names, authority: tlsCa, tal }),
  );
  await validatorsAgree();
});

afterAll(async () => {
  for (const each of validators) each.remove();
  await nginx.stop();
  await removeVm();
});

test('nothing is reissued two hours ahead, and all once the clock has gone back', async () => {
  const before = await manifest();
  await bootAt('+2 hours');
  await addRoa(65_101);
  await validatorsDisagree();
  expect(await manifest()).toBe(before);
  await correctClock();
  await validatorsAgree();
  expect(await manifest()).not.toBe(before);
});

test('after a boot 100 days ahead, and one with the right time, all becomes valid', async () => {
  await bootAt('+100 days');
  await addRoa(65_102);
  await validatorsDisagree();
  // Otherwise timesyncd would move the clock ahead again at the boot.
  await vm('exec', 'systemctl stop systemd-timesyncd; rm /var/lib/systemd/timesync/clock');
  await bootAt('now');
  await reports(paths.troubles, "behind Krill's data");
  await correctClock();
  await addRoa(65_103);
  await validatorsAgree();
});
