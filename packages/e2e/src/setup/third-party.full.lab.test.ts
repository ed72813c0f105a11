import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { scaleKrill } from '../harness/outages.ts';

const place = { dir: '/var/tmp/krillmanager-lab-third-party', net: '10.64.0', net6: 'fd64::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const configuration = `domains: { krill: krill.lab, rrdp: rrdp.lab, rsync: rsync.lab }
krill: { mode: third-party, ca: example, bgp: false }
tls: { mode: private }
`;

jest.setTimeout(10 * 60_000);

beforeAll(() => cluster.prepare(hosts, configuration));
afterAll(() => lab.down());

/** The status and headers of an answer from a host's NGINX. */
const asked = (host: LabHost, name: string, path: string): Promise<string> =>
  lab.sh(
    host,
    `curl -sk -o /dev/null -w '%{http_code}' --resolve ${name}:443:127.0.0.1 https://${name}${path}`,
  );

describe("a CA that publishes in a third party's repository", () => {
  test('is made, with the two requests that its operator passes on', async () => {
    const summary = await cluster.init();
    expect(summary).toContain('<publisher_request');
    expect(summary).toContain('<child_request');
    expect(summary).toContain('krillc repo configure --ca example --response FILE');
    expect(summary).not.toContain('rsync://');
    expect(await cluster.init('--dry-run')).toContain('nothing to do');
  });

  test('is all that status counts: no rsyncd, no krillsync, no content', async () => {
    const status = await cluster.awaitHealthy('h3', 120_000);
    expect(status.services).toEqual([
      { name: 'krill', running: 1, desired: 1 },
      { name: 'nginx', running: 3, desired: 3 },
    ]);
    expect(status.uris).toMatchObject({ ui: 'https://krill.lab/', rrdp: null, rsync: null });
  });

  test.each(hosts)(
    '%s is ready, gives Krill to who asks, and serves no publication',
    async (host) => {
      expect(JSON.parse(await lab.sh(host, 'curl -s http://127.0.0.1:9655/ready'))).toMatchObject({
        ready: true,
        problems: [],
      });
      expect(await asked(host, 'krill.lab', '/health')).toBe('200');
      for (const name of ['krill.lab', 'rrdp.lab']) {
        expect(await asked(host, name, '/rrdp/notification.xml')).toBe('404');
      }
      expect((await lab.tryExec(host, ['rsync', 'rsync://127.0.0.1/'])).code).not.toBe(0);
      expect(await cluster.krillc(host, 'list')).toContain('example');
    },
  );

  test('stays ready while Krill is away', async () => {
    await scaleKrill(cluster, 0);
    await eventually(
      () => asked('h2', 'krill.lab', '/health'),
      (code) => code === '503',
      60_000,
    );
    expect(await lab.sh('h2', 'curl -s http://127.0.0.1:9655/ready')).toContain('"ready":true');
    await scaleKrill(cluster, 1);
    await cluster.awaitHealthy('h1', 120_000);
  });
});
