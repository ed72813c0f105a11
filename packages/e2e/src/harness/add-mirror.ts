import { appendFileSync, readFileSync } from 'node:fs';
import { paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster } from './cluster.ts';

/**
 * Makes a running host a mirror of these nodes, as the manual says. Validators then trust its own
 * authority, too.
 * @returns what `init` printed
 */
export async function addMirror(cluster: Cluster, host: LabHost, origins: readonly string[]) {
  const { lab } = cluster;
  await cluster.install(host);
  const configuration = JSON.stringify({
    domains: { rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    tls: { mode: 'private' },
    publication: {
      mode: 'mirror',
      origin: origins.map((ip) => `https://${ip}/rrdp/`),
      originAuthority: '/etc/krillmanager/origin.pem',
    },
  });
  const write = (file: string, stdin: string | Buffer) =>
    lab.sh(host, `mkdir -p /etc/krillmanager; cat >${file}; sync -f /etc`, { stdin });
  await write('/etc/krillmanager/origin.pem', readFileSync(cluster.authority));
  await write(paths.configuration, configuration);
  const output = await lab.exec(host, ['krillmanager', 'init'], { timeoutMs: 600_000 });
  appendFileSync(
    cluster.authority,
    await lab.exec(host, ['cat', `${paths.serving}/tls/authority.pem`]),
  );
  return output;
}
