import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { mebibyte, paths } from '@krillmanager/core';
import { largeSnapshot, snapshotBytes } from '../crowd/crowd.ts';
import { ownPackage } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { removeVm, soon, timeoutMs, vm } from './vm.ts';

const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(3 * timeoutMs);
// In real time, health checks and polling alone can saturate the emulated processor.
process.env['VM_SLOWDOWN'] = '4';

// The least memory for NGINX. With small spools, its container gets no more than that.
const smallBodies = ['rfc8181', 'rfc6492', 'api'].map((kind) => `post_limit_${kind}: 1048576`);
const configuration = `${smallTestbed.configuration.replace('mode: testbed', `$&, settings: { ${smallBodies.join(', ')} }`)}
limits: { nginxMiB: 128 }
`;

const countRoas = `rm -rf /tmp/rp; install -d -o _rpki-client /tmp/rp/cache /tmp/rp/out
  cd /var/lib/krillmanager/serving
  SSL_CERT_FILE=$PWD/tls/authority.pem rpki-client -c -t ta/ta.tal -d /tmp/rp/cache /tmp/rp/out >&2
  grep -c '^AS[0-9]' /tmp/rp/out/csv`;

// Each reads one TLS record every two seconds. With --limit-rate, curl reads in bursts, and can then
// pause for longer than NGINX's send_timeout. The VM has Python for GlusterFS.
const slowDownloads = `import http.client, ssl, threading, time
context = ssl.create_default_context(cafile='/var/lib/krillmanager/serving/tls/authority.pem')
def read_slowly(response):
    while response.read(16384):
        time.sleep(2)
for _ in range(200):
    connection = http.client.HTTPSConnection('rrdp.lab', context=context)
    connection.request('GET', '${largeSnapshot}')
    threading.Thread(target=read_slowly, args=[connection.getresponse()]).start()
`;

const roaOf = (asn: number) =>
  JSON.stringify({ added: [{ asn, prefix: '10.0.0.0/24' }], removed: [] });
const token = '$(cat /var/lib/krillmanager/volume/krill/guard/admin-token)';
const api = `curl -fsSk -H "Authorization: Bearer ${token}" https://krill.lab/api/v1/cas/benchmark-0/routes`;

async function expectWell(roas: number): Promise<void> {
  await soon('krillmanager status');
  await soon(countRoas, (output) => Number(output) === roas);
}

beforeAll(async () => {
  await vm('kill');
  await vm('new');
  await vm('boot');
  await soon('systemctl is-active docker glusterd');
});

afterAll(removeVm);

// It comes first, because a host of the lab would see the files of the VM's own cluster.
test("the lab's commands work with one host on cgroup v2", async () => {
  const scripts = new URL('../../../../scripts', import.meta.url);
  await vm('exec', 'tar -x', execFileSync('tar', ['-c', 'lab', 'lab.d'], { cwd: scripts }));
  const lab = (command: string) => vm('exec', `./lab ${command}`);
  const stateAfter = async (command: string) => {
    await lab(command);
    return JSON.parse(await lab('status --json')).hosts[0].state;
  };
  const group = '/sys/fs/cgroup/krillmanager-lab*';

  expect(await vm('exec', 'stat -fc %T /sys/fs/cgroup')).toBe('cgroup2fs\n');
  expect(await stateAfter('up 1')).toBe('running');
  expect(await stateAfter('freeze h1')).toBe('frozen');
  expect(await stateAfter('thaw h1')).toBe('running');
  expect(await stateAfter('cut h1')).toBe('cut');
  expect(await stateAfter('join h1')).toBe('running');
  expect(await stateAfter('reboot h1')).toBe('running');
  await lab('exec h1 sh -c "echo synced >/root/file; sync"');
  await lab('starve h1 50');
  expect(await vm('exec', `cat ${group}/h1/cpu.max`)).toBe('50000 100000\n');
  await lab('throttle h1 1000');
  expect(await vm('exec', `cat ${group}/h1/io.max`)).toContain('wiops=1000');
  expect(await stateAfter('kill h1')).toBe('off');
  expect(await stateAfter('boot h1')).toBe('running');
  expect(await lab('pull h1 /root/file -')).toBe('synced\n');

  // The host's cgroup stays busy until this is on its disk.
  await lab('exec h1 dd if=/dev/zero of=/root/unsynced bs=1M count=300');
  await lab('down');
  expect(await vm('exec', `losetup --list; ls -d ${group} /var/tmp/krill* || true`)).toBe('');
});

test('the package forms a cluster of one, under AppArmor', async () => {
  await vm('exec', 'cat >k.deb && dpkg --install k.deb', readFileSync(ownPackage()));
  const configure = 'mkdir -p /etc/krillmanager; cat >/etc/krillmanager/krillmanager.yaml';
  await vm('exec', configure, configuration);
  await vm('exec', 'open-cluster-ports --peers 10.94.0.15');
  // A step may miss its deadline on this processor. The manual says to run init again then.
  await soon('krillmanager init');
  await expectWell(first);
  const profile = await vm('exec', "docker inspect -f '{{.AppArmorProfile}}' krillmanager-nginx");
  expect(profile).toBe('docker-default\n');
});

test('200 slow downloads fit into 128 MiB, though cgroup v2 charges their sockets', async () => {
  const id = await vm('exec', "docker inspect -f '{{.Id}}' krillmanager-nginx");
  const cgroup = `/sys/fs/cgroup/system.slice/docker-${id.trim()}.scope`;
  const pids = await vm('exec', 'pgrep --exact nginx');
  const file = paths.publish + largeSnapshot;
  await vm('exec', 'cat >/root/crowd.py', slowDownloads);
  await vm(
    'exec',
    // The total for all sockets is that of a server with 16 GB. The clients take little of it.
    `sysctl net.ipv4.tcp_mem='187000 249000 374000' net.ipv4.tcp_rmem='4096 131072 131072'
     mkdir -p "$(dirname ${file})"; truncate -s ${snapshotBytes} ${file}
     systemd-run --unit=crowd python3 /root/crowd.py`,
  );
  const sockets = "ss -Htn state established 'sport = :443'";
  // A queue is empty for a moment whenever its client reads.
  await soon(`${sockets} | awk '$2 > 0' | wc -l`, (count) => Number(count) >= 180);
  await expectWell(first);
  const figures = await vm('exec', `cd ${cgroup}; grep . memory.max memory.stat memory.events`);
  const figure = (name: string) => Number(new RegExp(`${name}[: ](\\d+)`).exec(figures)?.[1]);
  const downloads = Number(await vm('exec', `${sockets} | wc -l`));
  await vm('exec', 'systemctl stop crowd');
  console.log(
    `${downloads} downloads: ${figure(':sock')} bytes in sockets, ${figure(':anon')} in processes`,
  );
  expect([figure('memory.max'), figure(':oom_kill')]).toEqual([128 * mebibyte, 0]);
  expect(figure(':sock')).toBeGreaterThan(mebibyte);
  expect(await vm('exec', 'pgrep --exact nginx')).toBe(pids);
  expect(downloads).toBeGreaterThanOrEqual(200);
});

test('it comes back after a reboot', async () => {
  const bootId = 'cat /proc/sys/kernel/random/boot_id';
  const before = await vm('exec', bootId);
  await vm('exec', 'systemd-run --on-active=1 systemctl reboot');
  await soon(bootId, (id) => id !== before);
  await expectWell(first);
});

test('it keeps a ROA through a power cut, six seconds after Krill has accepted it', async () => {
  await vm('exec', `${api} --json '${roaOf(64_999)}' && sleep 6`);
  await vm('kill');
  await vm('boot');
  await expectWell(first + 1);
  expect(await soon(api)).toContain('64999');
});

test('AppArmor has denied nothing', async () => {
  const audit = await vm(
    'exec',
    'journalctl --quiet --grep apparmor= _TRANSPORT=audit + _TRANSPORT=kernel',
  );
  expect(audit).toContain('apparmor="STATUS"');
  expect(audit).not.toContain('apparmor="DENIED"');
});
