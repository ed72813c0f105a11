/** Plays histories of the model of bricks on real hosts, and compares the two after each event. */
import { expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import {
  data,
  type Cluster as Model,
  newCluster,
} from '@krillmanager/storage/testing/model/cluster';
import { play } from '@krillmanager/storage/testing/model/explore';
import { ending } from '@krillmanager/storage/testing/model/histories';
import { runRepair } from '@krillmanager/storage/testing/model/run-repair';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { survivorLab } from './survivor-cases.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-histories',
  net: '10.35.0',
  net6: 'fd35::',
});
const hosts = ['h1', 'h2', 'h3'] as const;
const { lab, onBrick, addRoa, expectAllServed } = survivorLab(cluster, {
  hosts,
  steady: 'h1',
  victim: 'h2',
  absent: 'h3',
});

const [modelCa, realCa] = [`${data}/cas/ca`, `${data}/cas/benchmark-0`];

/** Of one brick: whom it blames for the CA's commands, how many ROAs it has, and whether it has the damaged file. */
type State = readonly [host: LabHost, blamed: string, roaCount: number, hasFile: boolean];

const modelStates = ({ bricks }: Model, path: string): readonly State[] =>
  hosts.flatMap((host, at) => {
    const { entries, state } = bricks[at] ?? {};
    if (entries === undefined || state === 'off') return [];
    const blamed = Object.keys(entries.get(modelCa)?.marks ?? {}).map((id) => `h${id.at(-1)}`);
    const commands = [...entries.keys()].filter((each) => each.startsWith(`${modelCa}/command-`));
    const roaCount = commands.filter((each) => !/-[01]\.json$/.test(each)).length;
    return [[host, String(blamed.toSorted()), roaCount, Boolean(entries.get(path)?.size)] as const];
  });

async function realState(host: LabHost, asns: readonly number[], path: string): Promise<State> {
  const marks = await onBrick(host, `getfattr -d -e hex -m trusted.afr.krillmanager ${realCa}`);
  const blamed = [...marks.matchAll(/client-(\d)=0x0*[1-9a-f]/g)].map(
    ([, at]) => hosts[Number(at)],
  );
  const commands = await onBrick(host, `cat ${realCa}/command-*`);
  const hasFile = (await onBrick(host, `test ! -s ${path} || echo yes`)) !== '';
  const roaCount = asns.filter((asn) => commands.includes(String(asn))).length;
  return [host, String(blamed.toSorted()), roaCount, hasFile];
}

async function realPathOf(path: string): Promise<string> {
  if (!path.includes('/keys/'))
    return path.replace(modelCa, realCa).replace('other.json', 'benchmark-1.json');
  return (await onBrick('h1', `ls -tr ${data}/keys/* | head -1`)).trim();
}

async function hasDoubt(host: LabHost): Promise<boolean> {
  const { faults = [] } = await cluster.status(host);
  return faults.some(({ code }) => code === 'survivors-differ');
}

test.each([
  ['a key is lost in a blackout', `kill 3, lose 1 ${data}/keys/K0, kill 1 2, back 1 2`],
  ['a brick returns with stale marks', 'kill 2, roa, cut 3, back 2, repair, roa, kill 1, back 3'],
  [
    'the only current brick has lost a command',
    `kill 2, roa, kill 3, lose 1 ${modelCa}/command-1.json, back 2, repair, roa`,
  ],
  [
    'it has lost a file of which the other may have an outdated version',
    `kill 2, roa, kill 3, lose 1 ${data}/ca_objects/other.json, back 2`,
  ],
  ['a key is emptied', `kill 3, roa, empty 2 ${data}/keys/K0, kill 2, back 2`],
])('%s', async (_name, history) => {
  const model = newCluster('three');
  const [path = `${data}/keys/K0`] = /krill\/\S+(?=,)/.exec(history) ?? [];
  const realPath = await realPathOf(path);
  const asns: number[] = [];
  const hostsIn = (state: string) => hosts.filter((_host, at) => model.bricks[at]?.state === state);

  for (const event of [...history.split(', '), ...ending(model)]) {
    const [verb, ...words] = event.split(' ');
    const named = words.flatMap((word) => hosts[Number(word) - 1] ?? []);
    const [host = hostsIn('running')[0] ?? 'h1'] = named;
    if (verb === 'kill') await lab.kill(...named);
    if (verb === 'cut') await lab.cut(host);
    if (verb === 'roa') asns.push(await addRoa(host));
    if (verb === 'lose') await onBrick(host, `lose ${realPath}; sync`);
    if (verb === 'empty') await onBrick(host, `: >${realPath}; sync`);
    for (const each of verb === 'back' ? named : []) {
      if (hostsIn('off').includes(each)) await lab.boot(each);
      if (hostsIn('cut').includes(each)) await lab.join(each);
    }
    if (verb === 'heal') {
      await cluster.awaitWhole();
      // The model's heal includes the lookups that follow it.
      await lab.sh(host, `sleep 2; stat ${paths.volume}/${realPath}`);
    }
    expect(await play(model, [event])).toBeNull();
    // The agents begin to repair soon after a return.
    if (verb === 'back') continue;

    const wanted = modelStates(model, path);
    const states = () => Promise.all(wanted.map(([each]) => realState(each, asns, realPath)));
    await eventually(states, (found) => String(found) === String(wanted), 4 * minuteMs).catch(
      async () => expect([event, await states()]).toEqual([event, wanted]),
    );
    const result = verb === 'repair' ? await runRepair(model) : null;
    const isDoubtful = typeof result === 'object' && Boolean(result?.doubts.length);
    if (isDoubtful) await eventually(() => hasDoubt(host), Boolean, 3 * minuteMs);
  }
  await addRoa();
  await expectAllServed('h1');
});
