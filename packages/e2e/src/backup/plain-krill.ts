import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { minuteMs } from '@krillmanager/core';
import type { Lab, LabHost } from '@krillmanager/testkit/lab';
import { unpacked } from '@krillmanager/testkit/unpacked';
import { eventually } from '@krillmanager/testkit/until';

const login = { token: 'the-token-of-the-old-server', user: 'joe@example.net', password: 'word' };

/** A test bed, so that a validator can judge it. */
const krillConf = `storage_uri = "/var/lib/krill/data/"
log_type = "stderr"
unix_socket_enabled = false
service_uri = "https://krill.lab/"
admin_token = "${login.token}"
bgp_riswhois_enabled = false
timing_publish_next_hours = 72
timing_publish_hours_before_next = 24
auth_type = "config-file"

[[signers]]
name = "HSM"
type = "PKCS#11"
lib_path = "/opt/hsm/libsofthsm2.so"
slot = "krill"
user_pin = "1234"

[testbed]
rrdp_base_uri = "https://rrdp.lab/"
rsync_jail = "rsync://rsync.lab/repo/"
ta_aia = "rsync://rsync.lab/ta/ta.cer"
ta_uri = "https://rrdp.lab/ta/ta.cer"

[benchmark]
cas = 1
ca_roas = 2
`;

/**
 * Runs a Krill without a cluster until it has published, and stops it. Its keys are in SoftHSM.
 * The host needs our package, whose krillc makes the user.
 */
export async function runPlainKrill(lab: Lab, host: LabHost) {
  const tool = join(import.meta.dirname, '../../../../scripts/cargo-tool');
  const programs = execFileSync(tool, ['krill'], { encoding: 'utf8' }).trim();
  const hsm = unpacked('softhsm');
  await lab.sh(host, 'mkdir -p /opt/hsm/tokens /var/lib/krill/data; cat >/etc/krill.conf', {
    stdin: krillConf,
  });
  await lab.push(host, `${programs}/krill`, '/root/krill');
  await lab.push(host, `${hsm}/usr/bin/softhsm2-util`, '/root/softhsm2-util');
  const library = '/opt/hsm/libsofthsm2.so';
  await lab.push(host, `${hsm}/usr/lib/x86_64-linux-gnu/softhsm/libsofthsm2.so`, library);
  await lab.sh(
    host,
    `export SOFTHSM2_CONF=/opt/hsm/softhsm2.conf
    echo 'directories.tokendir = /opt/hsm/tokens' >$SOFTHSM2_CONF
    /root/softhsm2-util --module ${library} --init-token --free --label krill --pin 1234 --so-pin 1234
    echo ${login.password} | krillc config user --id ${login.user} -a role=admin >>/etc/krill.conf
    systemd-run --unit krill --setenv SOFTHSM2_CONF /root/krill --config /etc/krill.conf`,
  );
  const published = () => lab.sh(host, 'find /var/lib/krill/data/repo/rsync/current -name "*.roa"');
  await eventually(published, (found) => found.match(/\.roa/g)?.length === 2, 5 * minuteMs);
  const routes = await lab.sh(
    host,
    `curl -fsSk -H 'Authorization: Bearer ${login.token}' https://localhost:3000/api/v1/cas/benchmark-0/routes
    systemctl stop krill`,
  );
  const roas: readonly { prefix: string; asn: number }[] = JSON.parse(routes);
  return { ...login, payloads: roas.map(({ prefix, asn }) => `${prefix} => AS${asn}`).toSorted() };
}
