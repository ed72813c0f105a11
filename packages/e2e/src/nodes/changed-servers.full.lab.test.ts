import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, onVolume, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-changed-servers',
  net: '10.51.0',
  net6: 'fd51::',
});
const { lab } = cluster;
const krillContainer = `$(docker ps -qf 'name=krillmanager-krill[.]')`;
const timeoutMs = 5 * minuteMs;

jest.setTimeout(10 * minuteMs);
beforeAll(() => cluster.form(['h1']));
afterAll(() => lab.down());

const sh = (script: string, host: LabHost = 'h1') => lab.sh(host, script, { timeoutMs });
const outputOf = (command: string) => sh(`${command} 2>&1 || true`);
const awaitOutput = (command: string, pattern: RegExp) =>
  eventually(
    () => outputOf(command),
    (output) => pattern.test(output),
    timeoutMs,
  );
const awaitStatus = (pattern: RegExp) => awaitOutput('krillmanager status --json', pattern);
const awaitHealthy = () => cluster.awaitHealthy('h1', timeoutMs);
// A stopped Docker can leave the root of a container mounted, which rm cannot delete.
const withoutDocker = (script: string) =>
  sh(`systemctl reset-failed; systemctl stop docker.socket docker
    findmnt -rno TARGET | grep '^/var/lib/docker/.*/merged$' | xargs -r umount
    ${script}; systemctl start docker`);

describe('one server', () => {
  test('logs reads on after zeros in the log of a container', async () => {
    await sh(`set -- $(docker inspect -f '{{.LogPath}} {{.State.Pid}}' ${krillContainer})
      head -c 300 /dev/zero >>$1; echo later-line >/proc/$2/fd/2`);
    for (const command of ['krillmanager logs krill', 'krillmanager logs krill --tail=200'])
      await awaitOutput(command, /damaged here.*later-line/s);
    await sh(
      `systemd-run -u follow -p StandardOutput=file:/root/followed krillmanager logs krill -f`,
    );
    await awaitOutput('cat /root/followed', /later-line/);
    await sh(`echo last-line >/proc/$(docker inspect -f '{{.State.Pid}}' ${krillContainer})/fd/2`);
    await awaitOutput('cat /root/followed', /last-line/);
    await sh('systemctl stop follow');
  });

  test('status reports a former resolver, and its remedy works', async () => {
    await sh(`sed -i s/127.0.0.1/${cluster.ip('h1')}/ /etc/resolv.conf`);
    await awaitStatus(/still uses the DNS resolver 127.0.0.1.*krillmanager restart krill/);
    await sh('krillmanager restart krill');
    expect(await sh(`docker exec ${krillContainer} cat /etc/resolv.conf`)).toContain(
      cluster.ip('h1'),
    );
    expect(await outputOf('krillmanager init --dry-run')).not.toContain('resolver');
  });

  test('status reports a firewall that admits no clients, and not an allow-list', async () => {
    await sh(`iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT
      iptables -A INPUT -i lo -j ACCEPT; iptables -P INPUT DROP`);
    await awaitStatus(/chain ip filter INPUT\) admits no clients to 443\/tcp 873\/tcp/);
    await sh('curl -fsS --noproxy "*" localhost:9655/ready');
    await sh('iptables -A INPUT -s 192.0.2.7 -p tcp -m multiport --dports 443,873 -j ACCEPT');
    await awaitHealthy();
    expect(await outputOf('krillmanager status')).not.toContain('firewall');
    await sh('iptables -P INPUT ACCEPT; iptables -F INPUT');
  });

  test('restore runs to its end after its terminal has closed', async () => {
    const { nodes } = await awaitHealthy();
    await sh(`krillmanager backup --yes /root/b.tgz
      mkfifo /root/keyboard
      script -qfc 'krillmanager restore --yes /root/b.tgz; :' /root/screen <>/root/keyboard >/dev/null 2>&1 &
      until grep -qs '] stop Krill' /root/screen; do kill -0 $!; sleep 0.05; done
      kill -9 $!
      while pgrep -f '^krillmanager restore' >/dev/null; do sleep 0.5; done`);
    expect(await sh(`cat ${paths.volume}/${onVolume.restore}`)).toContain('session.await');
    expect((await awaitHealthy()).nodes[0]?.session).not.toBe(nodes[0]?.session);
    expect(await sh(`find ${paths.state} -type d -name keys -not -path '${paths.volume}/*'`)).toBe(
      `${paths.keyStore}\n`,
    );
    await sh(`test ! -e ${paths.volume}/${onVolume.krillRestored}`);
  });

  test('status warns of autolock, and names the remedy once the Swarm is locked', async () => {
    await sh('docker swarm update --autolock=true; docker swarm unlock-key -q >/root/key');
    await awaitStatus(/has autolock/);
    await withoutDocker(':');
    await awaitStatus(/swarm-locked/);
    expect(await outputOf('krillmanager init --dry-run')).toContain('docker swarm unlock');
    await sh('docker swarm unlock </root/key');
    await awaitOutput('docker swarm update --autolock=false', /Swarm updated/);
    await awaitHealthy();
  });

  test.each([873, 80])(
    'a foreign rsync daemon on port %i is reported, and /ready fails',
    async (port) => {
      await withoutDocker(`systemd-run -u foreign-${port} rsync --daemon --no-detach --port=${port} --config=/dev/null
      until ss -Hltn sport = :${port} | grep -q .; do sleep 0.1; done`);
      await awaitStatus(new RegExp(`another program listens on port ${port} of`));
      await awaitOutput('curl -s http://127.0.0.1:9655/ready', /"ready": ?false.*another program/s);
      await awaitOutput('krillmanager logs agent --tail=20', /keeps exiting/);
      await sh(`systemctl stop foreign-${port}`);
      await awaitHealthy();
    },
  );

  test('a container whose own layer was deleted is replaced', async () => {
    const upper = await sh('docker inspect -f {{.GraphDriver.Data.UpperDir}} krillmanager-nginx');
    await withoutDocker(`rm -r $(dirname ${upper.trim()})`);
    await awaitHealthy();
  });

  test("it serves again by itself after all of Docker's layers were deleted", async () => {
    await withoutDocker('rm -rf /var/lib/docker/overlay2/*');
    await awaitOutput('krillmanager logs agent', /loading the images again/);
    await awaitHealthy();
  });

  test('status advises init after a reset of Docker, and init repairs it', async () => {
    await withoutDocker('rm -rf /var/lib/docker/*');
    await awaitStatus(/no Swarm manager is left.*krillmanager init/);
    await sh('krillmanager --yes init');
    await awaitHealthy();
  });
});

describe('a spare node', () => {
  let krill: string;
  let spare: LabHost;
  const stack = () =>
    sh('docker inspect -f {{.State.StartedAt}} krillmanager-nginx krillmanager-rsyncd', spare);
  const layerFile = (path: string) => `/var/lib/docker/overlay2/*/diff/${path}`;
  const expectRefusal = async (): Promise<void> =>
    expect(await outputOf(`krillmanager drain ${krill}`)).toContain(
      `Krill's image does not run on ${cluster.ip(spare)}`,
    );

  beforeAll(async () => {
    krill = (await cluster.form(['h1', 'h2', 'h3'])).krill.node ?? '';
    spare = krill === cluster.ip('h3') ? 'h2' : 'h3';
  });

  const awaitRepair = async (path: string): Promise<void> => {
    await eventually(() => sh(`ls ${layerFile(path)}`, spare), Boolean, timeoutMs);
    await awaitHealthy();
  };
  const awaitDrainable = () => awaitOutput(`krillmanager drain ${krill} --dry-run`, /^1\. /m);

  test("without Krill's program stops drain, and loads the image again while it serves", async () => {
    await awaitDrainable();
    const before = await stack();
    await sh(`rm ${layerFile('usr/local/bin/krill')}`, spare);
    await expectRefusal();
    await awaitRepair('usr/local/bin/krill');
    await awaitDrainable();
    expect(await stack()).toBe(before);
  });

  test('replaces a layer that its services share once it is drained', async () => {
    await sh(`rm ${layerFile('usr/bin/setpriv')}`, spare);
    await expectRefusal();
    await awaitStatus(/image-damaged/);
    await awaitOutput(
      'docker node inspect -f {{.Spec.Labels}} $(docker node ls -q)',
      /image-damaged/,
    );
    await sh('krillmanager drain', spare);
    await awaitRepair('usr/bin/setpriv');
    await sh('krillmanager undrain', spare);
    await awaitDrainable();
  });
});
