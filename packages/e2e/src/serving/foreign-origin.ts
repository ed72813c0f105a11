import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { LabHost } from '@krillmanager/testkit/lab';
import { RrdpRepository } from '@krillmanager/testkit/rrdp-repository';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { Cluster } from '../harness/cluster.ts';

const uri = 'https://rrdp.lab/notify';
/** Krill has no such characters in its paths. */
const oddDirectory = 'v=1,a+b/';

/** A publication server that names its files unlike Krill, and the configuration of its mirror. */
export async function foreignOrigin({ lab, outside }: Cluster, mirror: LabHost) {
  const originAuthority = '/root/origin.pem';
  const pair = await lab.sh(
    mirror,
    `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=rrdp.lab \
      -addext subjectAltName=DNS:rrdp.lab -keyout - -out ${originAuthority}; cat ${originAuthority}`,
  );
  const dir = temporaryDirectory();
  const notificationUri = uri.replace('notify', `${oddDirectory}notify`);
  const repository = new RrdpRepository({ dir, notificationUri });
  const server = createServer({ key: pair, cert: pair }, ({ url = '' }, response) =>
    readFile(join(dir, url.replace(oddDirectory, ''))).then(
      (body) => response.end(body),
      () => response.writeHead(404).end(),
    ),
  ).listen(0, outside);
  await once(server, 'listening');
  const origin = `https://${outside}:${(server.address() as AddressInfo).port}/`;
  return {
    uri,
    configuration: {
      domains: { rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
      uris: { rrdpPath: '/', notification: 'notify' },
      tls: { mode: 'private' },
      publication: { mode: 'mirror', origin, originAuthority },
    },
    /** Each object has its module and path as its content. */
    publish(...paths: readonly string[]): void {
      for (const path of paths) repository.publish(`rsync://rsync.lab/${path}`, path);
      repository.commit();
    },
    close(): void {
      server.close().closeAllConnections();
      rmSync(dir, { recursive: true });
    },
  };
}
