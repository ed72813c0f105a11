import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';

const place = { dir: '/var/tmp/krillmanager-lab-first-roa', net: '10.80.0', net6: 'fd80::' };
const cluster = new Cluster(place);
const { lab } = cluster;

jest.setTimeout(10 * 60_000);

/** Each host is a cluster of its own. The parent plays the registry. */
const [parent, child]: readonly [LabHost, LabHost] = ['h1', 'h2'];
const krills = {
  [parent]: 'krill: { mode: testbed, cas: 1, roas: 1 }',
  [child]: 'krill: { mode: own, ca: example, bgp: false }',
};
const nameOf = (host: LabHost): string => (host === parent ? 'registry.lab' : 'example.lab');

beforeAll(async () => {
  await lab.down();
  await lab.up(2);
  const names = [parent, child].map((host) => `${cluster.ip(host)} ${nameOf(host)}`).join('\n');
  for (const host of [parent, child]) {
    await cluster.install(host);
    await lab.sh(host, 'cat >> /etc/hosts', { stdin: `${names}\n` });
    const configuration = `domains: ${nameOf(host)}\n${krills[host]}\ntls: { mode: private }\n`;
    const file = 'mkdir -p /etc/krillmanager; cat > /etc/krillmanager/krillmanager.yaml';
    await lab.sh(host, file, { stdin: configuration });
  }
});
afterAll(() => lab.down());

const init = (host: LabHost): Promise<string> =>
  lab.exec(host, ['krillmanager', 'init'], { timeoutMs: 600_000 });

/** What `status` says comes next. The command ends with 0, because nothing is wrong. */
const next = async (): Promise<string> =>
  (await lab.exec(child, ['krillmanager', 'status'])).split('Next:')[1] ?? '';

const request = '/var/lib/krillmanager/volume/krill/guard/child-request.xml';

test('a new server and its registry lead to a valid ROA, as the manual says', async () => {
  const [, summary] = await Promise.all([init(parent), init(child)]);
  const text = await lab.exec(child, ['cat', request]);
  expect(summary).toContain(`${request}\n${text.trim()}\n`);
  expect(await next()).toContain('krillc parents add --ca example --parent registry');

  await lab.sh(parent, 'cat > request.xml', { stdin: text });
  const answer = await lab.sh(
    parent,
    'krillc children add --ca testbed --child example --request request.xml --ipv4 10.0.0.0/8 --asn AS64496',
  );
  // Both servers have certificates of authorities that the other one does not know.
  await lab.sh(child, 'cat > answer.xml', { stdin: answer });
  await lab.sh(child, 'krillc parents add --ca example --parent registry --response answer.xml');
  await eventually(next, (output) => output.includes('krillc roas update --ca example'), 60_000);

  await lab.sh(child, 'krillc roas update --ca example --add "10.0.0.0/16 => 64496"');
  await eventually(next, (output) => output === '', 60_000);
  expect(await init(child)).not.toContain('Next');

  const serving = '/var/lib/krillmanager/serving';
  const anchor = await lab.exec(parent, ['cat', `${serving}/ta/ta.tal`]);
  const tlsCa = await lab.exec(parent, ['cat', `${serving}/tls/authority.pem`]);
  await lab.sh(child, 'cat > /tmp/ta.tal', { stdin: anchor });
  await lab.sh(child, `cat - ${serving}/tls/authority.pem > /tmp/authorities.pem`, {
    stdin: tlsCa,
  });
  const validated = `install -d -o _rpki-client /tmp/cache /tmp/out
    SSL_CERT_FILE=/tmp/authorities.pem rpki-client -v -t /tmp/ta.tal -d /tmp/cache /tmp/out >&2
    cat /tmp/out/csv`;
  await eventually(
    () => lab.sh(child, validated),
    (vrps) => vrps.includes('AS64496,10.0.0.0/16,16'),
    60_000,
  );
});
