import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster } from '../harness/cluster.ts';

export const volume = '/var/lib/krillmanager/volume';

/**
 * Whether GlusterFS's own client gets the authority's key if the account `nobody` runs it. A user
 * namespace lets it mount.
 */
export async function ordinaryUserGetsKey({ lab }: Cluster, host: LabHost): Promise<boolean> {
  const asUser = `mkdir -p /tmp/nobody; cd /tmp/nobody
    glusterfs -s 127.0.0.1 --volfile-id krillmanager -l /tmp/nobody.log /tmp/nobody
    grep -c 'BEGIN PRIVATE KEY' /tmp/nobody/tls/authority.key; umount -l /tmp/nobody`;
  const nobody = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];
  const argv = ['timeout', '30', ...nobody, 'unshare', '-Urm', 'sh', '-c', asUser];
  const { stdout } = await lab.tryExec(host, argv);
  // Without the log of a client that ran, "no" would prove nothing.
  await lab.sh(host, 'test -s /tmp/nobody.log; rm /tmp/nobody.log');
  return stdout.trim() === '1';
}

const record = `import socket, sys
wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
wire.bind(("eth0", 0))
with open("/root/wire", "wb", 0) as kept:
    while True: kept.write(wire.recv(1 << 17))`;

/** Records the cable of a host while Krill makes a CA. @returns whether a private key passed it */
export async function keyCrossesCable(cluster: Cluster, host: LabHost, ca: string) {
  const { lab } = cluster;
  await lab.exec(host, ['systemd-run', '--unit=wire', '--collect', 'python3', '-c', record]);
  await lab.sh(host, 'until test -s /root/wire; do sleep 0.1; done');
  await cluster.krillc(host, 'add', '--ca', ca);
  const newest = `$(ls -t ${volume}/krill/data/keys/* | head -1)`;
  // Krill keeps a key in base64. A packet may end anywhere in it, so several pieces are searched.
  const output = await lab.sh(
    host,
    `systemctl stop wire
    grep -oE '[A-Za-z0-9+/]{40}' "${newest}" | tail -n +3 >/root/pieces; test -s /root/pieces
    grep -caFf /root/pieces /root/wire || true; rm /root/wire /root/pieces`,
  );
  return Number(output) > 0;
}
