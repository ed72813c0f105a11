import { expect, test } from '@jest/globals';
import { runAudit } from '@krillmanager/audit/run-audit';
import {
  type CaAudit,
  type Fault,
  type Ip,
  isHealthy,
  minuteMs,
  type NodeStatus,
  onVolume,
  readableToAll,
} from '@krillmanager/core';
import { auditedCa, lackingCa } from '@krillmanager/core/testing/ca-audit';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';
import { simulatedMachine } from './simulated-machine.ts';

const [ip] = addresses(1) as unknown as [Ip];
const result = (...cas: CaAudit[]) => ({ cas, keys: [], missingKeys: [], validatorMs: 0 });
const { aspas } = auditedCa('');
const reasons = [{ reason: 'object', why: 'expired', payloads: ['AS1 => AS2'] }] as const;

const invalid = { ...aspas, configured: 1, missing: ['AS1 => AS2'], reasons };

test.each<[string, number, Partial<CaAudit>]>([
  ['✓ 1 of 1 ROAs valid', 0, { valid: 1 }],
  ['✓ 0 of 0 ROAs valid', 0, { configured: 0 }],
  ['! 0 of 1 ROAs valid, one change on the way', 0, { pending: ['x'] }],
  ['✗ one ROA not checked', 1, { unchecked: 'no answer' }],
  ['✗ 1 of 2 ROAs valid, 1 not checked', 1, { configured: 2, valid: 1, unchecked: 'no answer' }],
  ['✗ 1 of 1 ROAs valid, 0 of 1 ASPAs valid', 1, { valid: 1, aspas: invalid }],
  ['✗ 1 of 1 ROAs valid, 0 of 1 router keys valid', 1, { valid: 1, routerKeys: invalid }],
])('it ends with "%s", and with exit code %i', async (last, exitCode, found) => {
  const world = await formedWorld(1);
  world.krill.audited = [auditedCa('ca', { configured: 1, ...found })];
  const { code, stdout } = await krillmanager(world, ip, 'audit');
  expect([code, stdout.trimEnd().split('\n').at(-1)]).toEqual([exitCode, last]);
  expect((await krillmanager(world, ip, 'audit --json')).json.ok).toBe(exitCode === 0);
});

test('status is not green after six hours without a check, and the node stays ready', async () => {
  const world = await formedWorld(1);
  const faultsAfter = async (minutes: number) => {
    for (let passed = 0; passed < minutes; passed += 5) await world.pass(5 * minuteMs);
    const { code, json } = await krillmanager(world, ip, 'status --json');
    return [code, ...json.faults.map((each: Fault) => each.code)];
  };
  await faultsAfter(15);
  world.krill.audited = [auditedCa('ca', { configured: 1, unchecked: 'no answer' })];
  expect(await faultsAfter(340)).toEqual([0]);
  expect(await faultsAfter(25)).toEqual([1, 'roas-unchecked']);
  // A load balancer and an upgrade go by these.
  const status = (await world.portsAt(ip).agents.status(ip)) as NodeStatus;
  expect([status.serving.ready, isHealthy(status)]).toEqual([true, true]);
  world.krill.audited = [auditedCa('ca', { configured: 1, valid: 1 })];
  expect(await faultsAfter(10)).toEqual([0]);
});

test('status shows no count from before the serial that is served', async () => {
  const world = await formedWorld(1);
  world.krill.audited = [auditedCa('ca', { configured: 1, pending: ['x'] })];
  await krillmanager(world, ip, 'audit');
  await world.pass(10_000);
  const statusText = async () => (await krillmanager(world, ip, 'status')).stdout;
  expect(await statusText()).toContain('0 of 1 ROAs valid, one change on the way');

  const tree = world.at(ip).mount.tree;
  const file = `${onVolume.krillData}/repo/rrdp/notification.xml`;
  const notification = tree?.files.get(file)?.content ?? '';
  tree?.put(file, notification.replace(/serial="\d+"/, 'serial="99"'), readableToAll);
  world.krill.audited = [auditedCa('ca', { configured: 1, valid: 1 })];
  await world.at(ip).serving.synchronise();
  expect(await statusText()).toMatch(/serial 99.*ROAs are not checked yet at this serial/s);
  expect(await statusText()).not.toContain('ROAs valid');
  expect((await krillmanager(world, ip, 'status --json')).json.audit.outdated).toBe(true);

  for (const _ of [1, 2, 3, 4, 5]) await world.pass(10_000);
  expect(await statusText()).toContain('1 of 1 ROAs valid');
});

test('it names the remedy for a revoked certificate', async () => {
  const replace = () => ({ auditCas: async () => result(lackingCa('ca', 'revoked', 'x')) });
  const { stdout } = await krillmanager(await formedWorld(1), ip, 'audit', { replace });
  expect(stdout).toContain('"krillc parents remove --ca ca --parent PARENT"');
});

test('the regular audit takes answers of ten minutes, except to confirm a new problem', async () => {
  const { machine, close } = simulatedMachine(await formedWorld(1), ip, {}, async () => 0);
  // The simulated agent would run audits of its own if its time passed.
  let aheadMs = 0;
  const clock = { now: () => machine.clock.now() + aheadMs, sleep: async () => undefined };
  /** How many minutes old the answers may be, at each pass. */
  const agesOf = async (isRegular: boolean, ...cas: CaAudit[]) => {
    const ages: number[] = [];
    const auditCas: typeof machine.auditCas = async (_, { cachedSinceMs }) => {
      ages.push(Math.round((clock.now() - cachedSinceMs) / minuteMs));
      return result(...cas);
    };
    await runAudit({ machine: { ...machine, clock, auditCas }, log: () => undefined }, isRegular);
    return ages;
  };
  const leftover = lackingCa('a', 'leftover', 'x');
  expect(await agesOf(false, leftover)).toEqual([0, 0]);
  // The operator may have seen a repair from another node.
  expect(await agesOf(true, leftover)).toEqual([0]);
  aheadMs = 11 * minuteMs;
  expect(await agesOf(true, leftover)).toEqual([10]);
  expect(await agesOf(true, leftover, lackingCa('b', 'chain', 'y'))).toEqual([10, 0]);
  await close();
});
