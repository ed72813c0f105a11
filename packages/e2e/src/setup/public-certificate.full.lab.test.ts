import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';
import { whileAsking } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { Pebble } from '../web/pebble.ts';

const place = { dir: '/var/tmp/krillmanager-lab-public', net: '10.81.0', net6: 'fd81::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const scratch = temporaryDirectory();
const pebble = new Pebble(cluster.outside, scratch);
/** The host to which the names lead in the DNS. */
let target: LabHost = 'h2';

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  await cluster.form(hosts);
  await pebble.start({ httpPort: 80, resolve: () => cluster.ip(target) });
  appendFileSync(cluster.authority, await pebble.root());
}, 10 * minuteMs);
afterAll(async () => {
  await pebble.stop();
  await lab.down();
}, minuteMs);

interface Presented {
  readonly node: string;
  readonly names: readonly string[] | null;
  readonly issuer: string | null;
  readonly notAfter: string | null;
  readonly renewAt: string | null;
}

const certs = async (host: LabHost): Promise<readonly Presented[]> =>
  JSON.parse((await lab.tryExec(host, ['krillmanager', 'certs', '--json'])).stdout) as Presented[];

/** Resolves once these hosts present the certificate that the condition wants. */
const presented = (on: readonly LabHost[], isWanted: (found: Presented) => boolean) =>
  eventually(
    async () => {
      const found = await certs(on[0] ?? 'h1');
      return found.filter(({ node }) => on.includes(cluster.hostOf(node)));
    },
    (found) => found.length === on.length && found.every(isWanted),
    5 * minuteMs,
  );

/** Applies another `tls`, while clients ask all hosts. */
async function change(tls: string, isWanted: (found: Presented) => boolean) {
  const text = smallTestbed.configuration.replace(/^tls: .*$/m, tls);
  const file = 'cat > /etc/krillmanager/krillmanager.yaml';
  await lab.sh('h1', file, { stdin: text });
  return whileAsking(cluster, hosts, async () => {
    await cluster.init();
    await presented(hosts, isWanted);
  });
}

const isPublic = ({ issuer }: Presented): boolean => issuer?.startsWith('Pebble') === true;

describe('a certificate of a public authority', () => {
  test('replaces that of the cluster, and no request fails', async () => {
    await lab.sh('h1', 'cat > /etc/krillmanager/directory.pem', { stdin: pebble.authority });
    const tls = `tls: { mode: acme, email: noc@example.net, directory: "${pebble.directory}", authority: /etc/krillmanager/directory.pem }`;
    expect((await change(tls, isPublic)).failures).toEqual([]);
    const [first] = await presented(hosts, ({ renewAt }) => renewAt !== null);
    expect(first?.names).toEqual(['krill.lab', 'rrdp.lab', 'rsync.lab']);
    const days = (Date.parse(first?.renewAt ?? '') - Date.now()) / 86_400_000;
    expect(Math.round(days)).toBeGreaterThanOrEqual(55);
    expect(await cluster.init('--dry-run')).toContain('nothing to do');
  });

  test('is renewed by another node if the one that does it is lost', async () => {
    const leader = await lab.sh(
      'h1',
      'docker node ls | awk \'/ Leader / { print $2 == "*" ? $3 : $2 }\'',
    );
    const lost = hosts.find((host) => leader.trim().endsWith(host)) ?? 'h1';
    const others = hosts.filter((host) => host !== lost);
    const [survivor = 'h2'] = others;
    target = survivor;
    const before = (await certs(survivor)).find(isPublic)?.notAfter;
    const volume = '/var/lib/krillmanager/volume/tls';
    const certificate = await lab.sh(survivor, `cat ${volume}/server.pem`);
    await lab.kill(lost);
    await pebble.suggestRenewal(certificate, new Date(Date.now() - minuteMs), new Date());
    // Six hours later.
    await eventually(
      () =>
        lab.sh(
          survivor,
          `sed -i 's/"askAgainMs":[0-9]*/"askAgainMs":0/' ${volume}/acme/state.json`,
        ),
      () => true,
      minuteMs,
    );
    await presented(others, (found) => isPublic(found) && found.notAfter !== before);
    await lab.boot(lost);
    await presented(hosts, (found) => isPublic(found) && found.notAfter !== before);
  });

  test('is renewed on demand, and replaced by one of the cluster, and no request fails', async () => {
    await cluster.awaitHealthy();
    const forced = await whileAsking(cluster, hosts, () =>
      lab.exec('h3', ['krillmanager', 'renew', '--force']),
    );
    expect(forced.failures).toEqual([]);
    const back = await change('tls: { mode: private }', ({ issuer }) => issuer === 'Krill Manager');
    expect(back.failures).toEqual([]);
  });
});
