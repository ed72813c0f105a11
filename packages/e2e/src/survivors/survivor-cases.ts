import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

interface Layout {
  readonly hosts: readonly LabHost[];
  /** It never fails. */
  readonly steady: LabHost;
  /** It takes the second fault. */
  readonly victim: LabHost;
  readonly absent: LabHost;
  /** The key `storage` of the configuration. */
  readonly storage?: string;
}

/** Shell functions that change a brick behind GlusterFS's back, as a power cut does. */
const brickTools = `cd ${paths.brick}
  gfid() { getfattr -e hex -n trusted.gfid "$1" | sed -nE 's/.*=0x(.{8})(.{4})(.{4})(.{4})/\\1-\\2-\\3-\\4-/p'; }
  handle() { gfid "$1" | sed -E 's|^(..)(..)|.glusterfs/\\1/\\2/&|'; }
  lose() { rm "$(handle "$1")"; rm -d "$1"; }
`;

/** The helpers for a cluster in which one brick stays absent. It registers the hooks that form it. */
export function survivorLab(cluster: Cluster, layout: Layout) {
  const { lab } = cluster;
  const { hosts, steady, storage = '{}' } = layout;
  const acceptedAsns: number[] = [];
  jest.setTimeout(10 * minuteMs);
  beforeAll(async () => {
    await cluster.form(hosts, `${smallTestbed.configuration}storage: ${storage}\n`);
    await cluster.awaitWhole();
  }, 20 * minuteMs);
  afterAll(() => lab.down());

  const onBrick = (host: LabHost, script: string) => lab.sh(host, `set -e; ${brickTools}${script}`);
  const addRoa = async (host = steady): Promise<number> => {
    const asn = 4_200_000_000 + acceptedAsns.length;
    // A call without an answer may have been applied.
    const script = `timeout 20 krillc roas update --ca benchmark-0 --add '10.0.0.0/24 => ${asn}' ||
      timeout 20 krillc roas list --ca benchmark-0 | grep -q ${asn}; echo $?`;
    const isAccepted = (output: string): boolean => output.trim().split('\n').at(-1) === '0';
    await eventually(() => lab.sh(host, script), isAccepted, 5 * minuteMs);
    acceptedAsns.push(asn);
    return asn;
  };
  const expectAllServed = (host: LabHost) =>
    eventually(
      () => cluster.vrpsOn(host),
      (vrps) => acceptedAsns.every((asn) => vrps.some((vrp) => vrp.includes(String(asn)))),
      2 * minuteMs,
    );
  const listTree = (host: LabHost, directory: string) =>
    onBrick(
      host,
      `find ${directory} -print0 | sort -z | xargs -0 getfattr -h -e hex -n trusted.gfid`,
    );
  const expectEqual = (a: LabHost, b: LabHost, directory: string, timeoutMs = 5 * minuteMs) =>
    eventually(
      () => Promise.all([listTree(a, directory), listTree(b, directory)]),
      ([first, second]) => first === second,
      timeoutMs,
    );
  return { ...layout, cluster, lab, onBrick, addRoa, expectAllServed, expectEqual };
}

type SurvivorLab = ReturnType<typeof survivorLab>;

const signalHealers = (signal: string): string =>
  `kill -${signal} $(cat /var/run/gluster/shd/*/*.pid)`;

/** This case leaves the absent node off. */
export function testSurvivorBehind(context: SurvivorLab): void {
  const { lab, hosts, steady, victim, absent, addRoa, expectAllServed, expectEqual } = context;
  test('a survivor that was still healing gets all changes, and Krill publishes again', async () => {
    await lab.kill(victim);
    await addRoa();
    await addRoa();
    const others = hosts.filter((host) => host !== victim);
    for (const host of others) await lab.sh(host, signalHealers('STOP'));
    await lab.kill(absent);
    await lab.boot(victim);
    for (const host of others) if (host !== absent) await lab.sh(host, signalHealers('CONT'));

    await addRoa();
    await expectAllServed(steady);
    await expectEqual(steady, victim, 'krill/data/cas');
    const copyOfVictim = async () =>
      JSON.parse(await lab.sh(steady, 'krillmanager status --json || true')).nodes.find(
        ({ ip }: { ip: string }) => ip === context.cluster.ip(victim),
      ).copy;
    await eventually(copyOfVictim, (copy) => copy === 'good', 3 * minuteMs);
  });
}

export function testLostChanges(context: SurvivorLab): void {
  const { lab, steady, victim, onBrick, addRoa, expectAllServed, expectEqual } = context;
  test('a mkdir, an unlink, a rename and a write that a power cut has lost are repaired', async () => {
    // The nodes may still serve an earlier serial than Krill has.
    const notification = await onBrick(steady, 'cat krill/data/repo/rrdp/notification.xml');
    const [, session, serial] = /session_id="(.+?)".*?serial="(\d+)"/s.exec(notification) ?? [];
    const nextSerial = `krill/data/repo/rrdp/${session}/${Number(serial) + 1}`;
    await lab.sh(
      steady,
      `set -e; cd ${paths.volume}; install -d -o 1012 -g 1012 ${nextSerial}
      mkdir krill/guard/lost; cd krill/guard/lost; for name in deleted renamed written; do echo $name >$name; done`,
    );
    await onBrick(victim, 'cp -a krill/guard/lost/deleted /root/deleted');
    await lab.sh(steady, `rm ${paths.volume}/krill/guard/lost/deleted`);
    await onBrick(
      victim,
      `lose ${nextSerial}; cd krill/guard/lost; mv renamed former-name; : >written
      cp -a /root/deleted deleted; cd ../../..; ln krill/guard/lost/deleted "$(handle krill/guard/lost/deleted)"; sync`,
    );
    await lab.kill(victim);
    await lab.boot(victim);

    await addRoa();
    await expectAllServed(steady);
    await expectEqual(steady, victim, 'krill/guard/lost');
    expect(await lab.sh(victim, `cd ${paths.volume}/krill/guard/lost; grep . *`)).toBe(
      'renamed:renamed\nwritten:written\n',
    );
    expect(
      await onBrick(victim, 'ls .glusterfs/krillmanager-damaged/*/krill/guard/lost'),
    ).toContain('deleted\nformer-name\n');
    expect(await lab.sh(steady, 'krillmanager events || true')).toContain('survivor-repair');
  });
}

export function testReturn(context: SurvivorLab): void {
  const { cluster, lab, steady, absent, addRoa, expectAllServed, expectEqual } = context;
  test('the absent brick returns, and heals to the same files', async () => {
    await lab.boot(absent);
    await cluster.awaitWhole();
    await addRoa();
    await expectAllServed(absent);
    await expectEqual(steady, absent, 'krill', minuteMs);
    expect(await lab.sh(steady, 'krillmanager compare-copies')).toContain('The bricks agree');
  });
}
