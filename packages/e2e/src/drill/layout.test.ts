import { expect, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import { allFaults, faultsNamed, suitsShape } from './faults/deal-faults.ts';
import type { DrillFault, Scene } from './faults/faults.ts';
import { type Layout, targetsFirst } from './layout.ts';

const layout: Layout = { hasArbiter: false, managers: ['h2', 'h3', 'h4'] };
const order: readonly LabHost[] = ['h5', 'h5', 'h1', 'h4', 'h2', 'h3'];
const faultNamed = (name: string) => faultsNamed(name)[0] as DrillFault;

test.each([
  ['power-two', false, 'h5,h1'],
  ['restart', false, 'h4'],
  ['revert-two', false, 'h1,h2'],
  ['revert-two', true, 'h2,h3'],
])('among five nodes, %s (arbiter: %s) strikes %s', (name, hasArbiter, victims) => {
  const fault = faultNamed(name);
  const hosts = targetsFirst(fault, order, { ...layout, hasArbiter });
  expect(hosts).toHaveLength(5);
  expect(hosts.slice(0, Number(fault.strikes ?? 1)).join()).toBe(victims);
});

test.each(allFaults.filter(({ name }) => /brick|self-heal|^other-|lone-file/.test(name)))(
  '$name strikes a node with a brick',
  (fault) => expect(targetsFirst(fault, order, layout)[0]).toBe('h1'),
);

test('a worker is drained from a manager', async () => {
  const calls: string[][] = [];
  const command = async (...call: string[]) => calls.push(call);
  const scene = { cluster: { ip: String }, hosts: order, layout, command };
  await faultNamed('drain').strike(scene as unknown as Scene);
  expect(calls).toEqual([['h4', 'krillmanager drain --yes h5']]);
});

test.each([
  ['the content', true, 'sha256sum', 0],
  ['the content', false, 'sha256sum', 1],
  ['the GFID', true, 'getfattr', 1],
])('%s differs on the third brick (arbiter: %s)', async (_what, hasArbiter, program, count) => {
  const tryExec = async (host: LabHost, argv: readonly string[]) => ({
    stdout: String(host === 'h3' && argv.join().includes(program)),
  });
  const cluster = { lab: { tryExec } } as unknown as Scene['cluster'];
  const problems = await faultNamed('other-gfid').remains?.(cluster, { ...layout, hasArbiter });
  expect(problems).toHaveLength(count);
});

test('an arbiter rules out only a lost file', () => {
  const omissions = allFaults.filter((fault) => !suitsShape(fault, { nodes: 3, arbiter: true }));
  expect(omissions).toEqual(faultsNamed('lost-file', 'lost-command'));
});
