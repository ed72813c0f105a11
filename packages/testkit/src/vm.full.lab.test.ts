import { readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { ownPackage } from './proof/cluster.ts';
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
  const roa = { added: [{ asn: 64_999, prefix: '10.0.0.0/24' }], removed: [] };
  const token = '$(cat /var/lib/krillmanager/volume/krill/guard/admin-token)';
  const api = `curl -fsSk -H "Authorization: Bearer ${token}" https://krill.lab/api/v1/cas/benchmark-0/routes`;
  await vm('exec', `${api} --json '${JSON.stringify(roa)}'`);
  await sleep(6000);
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
