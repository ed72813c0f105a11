import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { ownPackage } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { removeVm, soon, timeoutMs, vm } from './vm.ts';

const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(3 * timeoutMs);
// In real time, health checks and polling alone can saturate the emulated processor.
process.env['VM_SLOWDOWN'] = '4';

const countRoas = `rm -rf /tmp/rp; install -d -o _rpki-client /tmp/rp/cache /tmp/rp/out
  cd /var/lib/krillmanager/serving
  SSL_CERT_FILE=$PWD/tls/authority.pem rpki-client -c -t ta/ta.tal -d /tmp/rp/cache /tmp/rp/out >&2
  grep -c '^AS[0-9]' /tmp/rp/out/csv`;

const roaOf = (asn: number) =>
  JSON.stringify({ added: [{ asn, prefix: '10.0.0.0/24' }], removed: [] });
const token = '$(cat /var/lib/krillmanager/volume/krill/guard/admin-token)';
const api = `curl -fsSk -H "Authorization: Bearer ${token}" https://krill.lab/api/v1/cas/benchmark-0/routes`;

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

afterAll(removeVm);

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
