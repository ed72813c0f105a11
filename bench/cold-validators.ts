/**
 * How many validators without a cache one node serves in a minute, as after a new session. Each opens a
 * connection, and fetches the notification and the snapshot, or the whole tree. The clients share the
 * machine with the node, so the figures come from the node's own processor time.
 *
 * Usage, as root after scripts/build: node bench/cold-validators.ts [OBJECTS …]   (default: 1000 10000)
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { promisify } from 'node:util';
import { type ClusterSettings, parseIp, usualSettings } from '../packages/core/src/index.ts';
import { Publication } from '../packages/e2e/src/web/publication.ts';
import { ServingNode } from '../packages/e2e/src/web/serving-node.ts';
import { Lab } from '../packages/testkit/src/lab.ts';
import { servingCertificates } from '../packages/tls/src/testing/serving-certificates.ts';

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1000, 10_000];
const [atOnce, clients] = [4, 24];
const lab = new Lab({ dir: '/var/tmp/krillmanager-lab-96', net: '10.96.0', net6: 'fd96::' });
const node = new ServingNode(lab, 'h1');
const publication = new Publication(lab, [node]);
const run = promisify(execFile);

await lab.up(1);
await node.install();
await publication.next(1);
const settings: ClusterSettings = {
  ...usualSettings,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'own', ca: 'ca' },
  release: (await node.release()).release,
  nodes: [parseIp(node.ip)],
};
await node.apply(settings, await servingCertificates(Object.values(settings.domains)));

/** Processor time of a service's container, in seconds. */
async function usedBy(service: string): Promise<number> {
  const stats = `curl -s --unix-socket /run/docker.sock 'http://docker/containers/krillmanager-${service}/stats?stream=false&one-shot=true'`;
  return JSON.parse(await node.sh(stats)).cpu_stats.cpu_usage.total_usage / 1e9;
}

/** @param fetch returns the bytes that it got */
async function measure(what: string, service: string, fetch: () => Promise<number>) {
  const [before, beganMs] = [await usedBy(service), performance.now()];
  let bytes = 0;
  const lane = async (): Promise<void> => {
    for (let at = 0; at < clients / atOnce; at += 1) bytes = await fetch();
  };
  await Promise.all(Array.from({ length: atOnce }, lane));
  const here = (60_000 * clients) / (performance.now() - beganMs);
  const perCore = (60 * clients) / ((await usedBy(service)) - before);
  console.log(
    `${what}: ${(bytes / 1e6).toFixed(1)} MB each, ${perCore.toFixed(0)} a minute for each core of the node, ${here.toFixed(0)} a minute here, load ${loadavg()[0]?.toFixed(1)}`,
  );
}

for (const objects of sizes) {
  // As large as a ROA. A real one is compressed a little better than random bytes.
  await publication.next(objects, () => randomBytes(1800));
  const [snapshot = ''] = publication.repository.paths;
  const publish = '/var/lib/krillmanager/publish';
  await node.sh(
    `until [ -e ${publish}/rrdp/${snapshot}.gz ] && [ $(find ${publish}/rsync/current/ -type f | wc -l) -ge ${objects} ]; do sleep 1; done`,
  );
  await measure(`${objects} objects over RRDP`, 'nginx', async () => {
    const files = ['notification.xml', snapshot].flatMap((path) => [
      '-o',
      '/dev/null',
      `https://rrdp.lab/rrdp/${path}`,
    ]);
    const options = ['-fsk', '-H', 'Accept-Encoding: gzip', '--resolve', `rrdp.lab:443:${node.ip}`];
    const { stdout } = await run('curl', [...options, '-w', '%{size_download}\n', ...files]);
    return stdout.split('\n').reduce((sum, size) => sum + Number(size), 0);
  });
  await measure(`${objects} objects over rsync`, 'rsyncd', async () => {
    const scratch = mkdtempSync('/dev/shm/validator-');
    const { stdout } = await run('rsync', [
      '-rt',
      '--stats',
      '--no-h',
      `rsync://${node.ip}/repo/`,
      scratch,
    ]);
    rmSync(scratch, { recursive: true });
    return Number(/bytes received: (\d+)/.exec(stdout)?.[1]);
  });
}
publication.remove();
await lab.down();
