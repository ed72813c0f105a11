import { expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster, type StatusJson } from '../harness/cluster.ts';
import { survivorLab, testLostChanges, testReturn, testSurvivorBehind } from './survivor-cases.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-survivors',
  net: '10.39.0',
  net6: 'fd39::',
});
const context = survivorLab(cluster, {
  hosts: ['h1', 'h2', 'h3'],
  steady: 'h1',
  victim: 'h2',
  absent: 'h3',
});
const { lab, onBrick } = context;

testSurvivorBehind(context);
testLostChanges(context);

testReturn(context);

test("neither a former session's directory that two bricks have deleted nor a stranded mark keeps the heal open", async () => {
  const session = 'krill/former-session';
  await lab.sh('h1', `mkdir -p ${paths.volume}/${session}/1`);
  const awaitHeal = `setfattr -n trusted.afr.krillmanager-client-0 -v 0x000000000000000000000001 ${session}/1
    touch .glusterfs/indices/xattrop/$(gfid ${session}/1)`;
  await onBrick('h1', `lose ${session}/1; lose ${session}`);
  await onBrick(
    'h3',
    `${awaitHeal}
    setfattr -n trusted.afr.krillmanager-client-1 -v 0x000000010000000000000000 krill/guard/lost
    touch .glusterfs/indices/xattrop/$(gfid krill/guard/lost)`,
  );
  // This is where a heal parks a directory that it deletes.
  await onBrick(
    'h2',
    `${awaitHeal}
    parked=$(echo .glusterfs-anonymous-inode-*); id=$(gfid ${session}); link=$(handle ${session})
    ln -sfn "../../$(handle $parked | cut -d/ -f2-)/$id" $link; mv ${session} $parked/$id`,
  );
  await eventually(
    () => cluster.status('h1'),
    ({ copiesWhole }) => !copiesWhole,
    minuteMs,
  );

  await cluster.awaitWhole();
  expect(await onBrick('h3', 'ls krill')).not.toContain('former-session');
  await lab.sh('h3', 'krillmanager drain --dry-run');
});

test('bricks that blame each other are left alone, until the operator chooses one', async () => {
  await lab.kill('h3');
  await context.addRoa();
  await lab.sh(
    'h1',
    `cd ${paths.volume}/krill; mkdir lost; echo 1 >lost/on-h1; echo 2 >lost/on-h2`,
  );
  const blame = (client: number) =>
    `setfattr -n trusted.afr.krillmanager-client-${client} -v 0x000000000000000000000001 krill/lost krill/guard`;
  await onBrick('h1', `lose krill/lost/on-h2; ${blame(1)}`);
  await onBrick('h2', `lose krill/lost/on-h1; ${blame(0)}`);
  await lab.sh('h2', 'systemctl restart krillmanager-agent');

  const fault = await eventually(
    async () =>
      (await cluster.status('h1')).faults?.find(({ code }) => code === 'survivors-differ'),
    Boolean,
    3 * minuteMs,
  );
  expect(fault?.what).toMatch(/krill\/lost\/on-h\d: each of them has missed changes/);
  expect(await onBrick('h2', 'echo krill/lost/on-*')).toBe('krill/lost/on-h2\n');

  for (const host of ['h1', 'h2'] as const)
    expect(fault?.what).toContain(
      `${cluster.ip(host)} has one file that another brick lacks, most recently krill/lost/on-${host}`,
    );

  const [advice = ''] = /krillmanager compare-copies [^"]+/.exec(fault?.todo ?? '') ?? [];
  const command = advice.replace('ADDRESS', cluster.ip('h1'));
  expect((await lab.tryExec('h1', ['sh', '-c', command])).code).toBe(3);
  await lab.sh('h1', `${command} --yes`, { timeoutMs: 5 * minuteMs });
  expect(await lab.sh('h2', `cd ${paths.volume}/krill/lost; ls on-*`)).toBe('on-h1\n');
  await context.addRoa();
  await context.expectAllServed('h2');

  await lab.boot('h3');
  const isBarred = ({ faults = [] }: StatusJson) =>
    faults.some(({ code }) => code === 'brick-barred');
  await eventually(() => cluster.status('h3').then(isBarred), Boolean, 2 * minuteMs);
  await context.addRoa();
  expect(await onBrick('h3', 'ls krill')).not.toContain('lost');
});
