import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { addMirror } from '../harness/add-mirror.ts';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { foreignOrigin } from './foreign-origin.ts';

const place = { dir: '/var/tmp/krillmanager-lab-mirror', net: '10.94.0', net6: 'fd94::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const [node, mirror] = ['h1', 'h2'] as const;
const allRoas = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  await cluster.form([node]);
  await lab.up(2);
});
afterAll(() => lab.down());

const onMirror = (script: string) => lab.sh(mirror, script);
const codeOf = (url: string) => onMirror(`curl -sk -o /dev/null -w '%{http_code}' ${url}`);
const serialOn = async (host: 'h1' | 'h2') => (await cluster.status(host)).nodes[0]?.serial;

let asn = 64_900;
async function publish(): Promise<void> {
  const before = await serialOn(node);
  asn += 1;
  await cluster.krillc(node, 'roas', 'update', '--ca=benchmark-0', `--add=10.0.0.0/24 => ${asn}`);
  await eventually(
    () => serialOn(node),
    (serial) => serial !== before,
    minuteMs,
  );
}

test('init makes a mirror, although one origin is dead, and then has nothing to do', async () => {
  const output = await addMirror(cluster, mirror, [`${place.net}.9`, cluster.ip(node)]);
  expect(output).toContain('The mirror is ready');
  expect(await onMirror('krillmanager init --dry-run')).toBe('nothing to do\n');
  expect(await cluster.awaitHealthy(mirror)).toMatchObject({
    nodes: [{ role: 'mirror', serial: await serialOn(node) }],
    services: ['nginx', 'rsyncd', 'krillsync'].map((name) => ({ name, running: 1 })),
  });
});

test.each([
  ['s,/rrdp/,/typo/,g', /answers 404.*check publication.origin/s],
  ['s,/etc/krillmanager/origin.pem,/etc/ssl/certs/ca-certificates.crt,', /name that file in/],
  ['s,rrdp.lab,wrong.lab,', /correct domains.rrdp/],
  ['s,^{,{"uris":{"rrdpPath":"/other/"}\\,,', /those in the origin's files/],
])('init refuses settings with which no origin answers: %s', async (mistake, cure) => {
  // Without the dead origin, whose silence would take long.
  const script = `sed 's,"https://${place.net}.9/rrdp/"\\,,,; ${mistake}' ${paths.configuration} >/root/wrong.yaml
    krillmanager --config=/root/wrong.yaml init`;
  const { code, stderr } = await lab.tryExec(mirror, ['sh', '-c', script]);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(cure) });
  expect(await onMirror('krillmanager init --dry-run')).toBe('nothing to do\n');
});

test('a validator gets all ROAs from it over RRDP', async () => {
  expect((await cluster.validate(mirror, 'rpki-client', 'rrdp')).vrps).toHaveLength(allRoas);
  expect((await cluster.served(mirror, '1h')).rrdp).toBeGreaterThan(0);
});

// No validator, because a mirror has a test bed's trust anchor over HTTPS only.
test('it has the same files as the node over rsync', async () => {
  const filesOf = (host: 'h1' | 'h2') =>
    onMirror(`cd "$(mktemp -d)"; rsync -r rsync://${cluster.ip(host)}/repo/ .
      find . -type f -exec sha256sum {} + | sort`);
  const files = await filesOf(mirror);
  expect(files.match(/\.roa$/gm)).toHaveLength(allRoas);
  expect(files).toBe(await filesOf(node));
});

test('it is no member, and has no key of the cluster', async () => {
  expect(
    await onMirror(
      `docker info -f '{{.Swarm.LocalNodeState}}'; grep -c glusterfs /proc/mounts || true`,
    ),
  ).toBe('inactive\n0\n');
  const lines = await lab.sh(node, `sed -sn 3p ${paths.volume}/tls/*.key`);
  const search = 'grep -rlsFf - /var/lib/krillmanager /etc || true';
  expect(await lab.sh(mirror, search, { stdin: lines })).toBe('');
  for (const line of ['backup', 'logs krill', '--slave=1 init']) {
    expect(await lab.tryExec(mirror, ['krillmanager', ...line.split(' ')])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('not for a mirror'),
    });
  }
  // With this file, glusterd accepts only the certificates that it knows.
  expect(await onMirror('ls /var/lib/glusterd')).toContain('secure-access');
});

test('its report has every part, and config check reads the authority', async () => {
  expect(await onMirror('krillmanager report /root/report.tar.gz 2>&1')).not.toContain(' ! ');
  const check = `sed s,origin.pem,none.pem, ${paths.configuration} >/root/wrong.yaml
    krillmanager --config=/root/wrong.yaml config check 2>&1 || true`;
  expect(await onMirror(check)).toMatch(/publication.originAuthority.*none.pem/);
});

test('it has /ready, metrics and the status page, and no Krill', async () => {
  const agent = 'http://127.0.0.1:9655';
  const urls = [`${agent}/ready`, `${agent}/health`, `${agent}/`, 'https://rrdp.lab/api/v1/cas'];
  expect(await Promise.all(urls.map(codeOf))).toEqual(['200', '200', '200', '404']);
  expect(await codeOf('https://rrdp.lab/ta/ta.tal')).toBe('200');
  expect(await onMirror(`curl -s ${agent}/metrics`)).toContain('krillmanager_ready 1');
});

test("a client with a node's newer notification gets its files from the mirror", async () => {
  // Docker calls a paused container unhealthy at once, and the agent may restart it.
  const krillsync = await onMirror('docker top krillmanager-krillsync -o pid,args');
  const pids = krillsync.match(/^\d+(?=.*--watch)/gm)?.join(' ');
  await onMirror(`kill -STOP ${pids}`);
  await publish();
  const notification = await lab.sh(node, `cat ${paths.publish}/rrdp/notification.xml`);
  const [, snapshot = ''] = /<snapshot uri="([^"]+)"/.exec(notification) ?? [];
  const codes = [await codeOf(snapshot), await codeOf(snapshot.replace(/\/\d+\//, '/999/'))];
  await onMirror(`kill -CONT ${pids}`);
  expect(codes).toEqual(['200', '404']);
  const serial = await serialOn(node);
  await eventually(
    () => serialOn(mirror),
    (its) => its === serial,
    minuteMs,
  );
});

test('probe judges the mirror beside the node', async () => {
  await eventually(
    async () => {
      const hosts = [node, mirror].map((host) => `${cluster.ip(host)} rrdp.lab rsync.lab\n`);
      const probe = `cat >/root/hosts; unshare -m sh -c 'mount --bind /root/hosts /etc/hosts
        cat /etc/krillmanager/origin.pem ${paths.serving}/tls/authority.pem >/root/both.pem
        krillmanager probe --json --ca-file=/root/both.pem https://rrdp.lab/rrdp/notification.xml' || true`;
      return JSON.parse(await lab.sh(mirror, probe, { stdin: hosts.join('') }));
    },
    ({ ok, addresses }) => ok && addresses.length === 4,
    2 * minuteMs,
  );
});

test('it serves after a power cut while its origin is away, and follows a long, bad cable', async () => {
  const serial = await serialOn(mirror);
  await lab.cut(node);
  await lab.delay(mirror, 150);
  await lab.loss(mirror, 1);
  await lab.kill(mirror);
  await lab.boot(mirror);
  await eventually(
    () => codeOf('http://127.0.0.1:9655/ready'),
    (code) => code === '200',
    minuteMs,
  );
  expect(await serialOn(mirror)).toBe(serial);
  expect(await onMirror('krillmanager init 2>&1')).toContain('! no origin gives the notification');
  await lab.join(node);
  await cluster.awaitHealthy(node);
  const connect = `curl -so /dev/null -w '%{time_connect}' http://${cluster.ip(node)}:9655/live`;
  expect(Number(await onMirror(connect))).toBeGreaterThan(0.14);
  await publish();
  await eventually(
    () => serialOn(mirror),
    (its) => Number(its) > Number(serial),
    2 * minuteMs,
  );
});

test('leave ends it', async () => {
  await onMirror('krillmanager leave --yes');
  expect(await onMirror(`docker ps -q; ls ${paths.mirror} 2>/dev/null || true`)).toBe('');
});

describe('a former cluster of one server, as the mirror of another publication server', () => {
  let origin: Awaited<ReturnType<typeof foreignOrigin>>;
  const init = (extra?: string) =>
    lab.tryExec(node, ['sh', '-c', `cat >${paths.configuration}; krillmanager --yes init`], {
      stdin: JSON.stringify({
        ...origin.configuration,
        rsync: { extra },
        nginx: { server: 'add_header X-Site one;' },
      }),
      timeoutMs: 5 * minuteMs,
    });
  const members = '[members]\npath = /publish/rsync/current/';

  beforeAll(async () => {
    origin = await foreignOrigin(cluster, node);
    origin.publish('repo/top/a.cer', 'members/m1/b.roa');
    await lab.sh(node, 'krillmanager leave --yes');
  });
  afterAll(() => origin.close());

  test('is refused if it would lack an rsync module', async () => {
    expect(await init()).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/modules members, repo.*does not serve members/s),
    });
  });

  test('serves each URI once the advice of init is followed', async () => {
    const { stderr } = await init(members);
    expect(stderr).toContain('still has the volume');
    await lab.sh(node, `${/"(gluster [^"]+)"/.exec(stderr)?.[1]}; rm -r ${paths.brick}`);
    expect(await init(members)).toEqual(expect.objectContaining({ code: 0 }));
    expect((await cluster.awaitHealthy(node)).uris.rrdp).toBe(origin.uri);
    const get = (what: string) => lab.sh(node, `curl -fsSki --connect-to ::127.0.0.1: '${what}'`);
    const notification = await get(origin.uri);
    expect(notification).toMatch(/max-age=60,.*x-site: one/is);
    expect(await get(/<snapshot uri="([^"]+)"/.exec(notification)?.[1] ?? '')).toContain('b.roa');
    for (const path of ['repo/top/a.cer', 'members/m1/b.roa']) {
      expect(
        await lab.sh(node, `rsync -I rsync://127.0.0.1/${path} /root/got; cat /root/got`),
      ).toBe(path);
    }
  });

  test('reports a later module and a bad object, and neither stops init or upgrade', async () => {
    origin.publish('third/c.roa', 'repo/top/a.cer/below.roa');
    const { ok, nodes } = await eventually(
      () => cluster.status(node),
      ({ faults = [], nodes: [own] }) =>
        faults.some(({ code }) => code === 'rsync-module-missing') &&
        /below.roa/.test(`${own?.notes}`),
      2 * minuteMs,
    );
    expect({ ok, serial: nodes[0]?.serial }).toEqual({ ok: false, serial: 2 });
    expect(await init(members)).toMatchObject({ code: 0 });
    await lab.sh(node, 'krillmanager upgrade; curl -fs http://127.0.0.1:9655/ready');
  });
});
