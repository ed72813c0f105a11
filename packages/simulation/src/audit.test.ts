import { expect, test } from '@jest/globals';
import { runAudit } from '@krillmanager/audit/run-audit';
import { type CaAudit, type Ip, minuteMs } from '@krillmanager/core';
import { auditedCa, lackingCa } from '@krillmanager/core/testing/ca-audit';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';
import { simulatedMachine } from './simulated-machine.ts';

const [ip] = addresses(1) as unknown as [Ip];
const result = (...cas: CaAudit[]) => ({ cas, keys: [], missingKeys: [], validatorMs: 0 });
const { aspas } = auditedCa('');
const reasons = [{ reason: 'object', why: 'expired', payloads: ['AS1 => AS2'] }] as const;

test.each<[string, Partial<CaAudit>]>([
  ['✓ 1 of 1 ROAs valid', { valid: 1 }],
  ['! 0 of 1 ROAs valid, one change on the way', { pending: ['x'] }],
  ['! one ROA not checked', { unchecked: 'no answer' }],
  [
    '! 1 of 1 ROAs valid, 0 of 1 ASPAs valid',
    { valid: 1, aspas: { ...aspas, configured: 1, missing: ['AS1 => AS2'], reasons } },
  ],
])('it ends with "%s", and with exit code 0', async (last, found) => {
  const replace = () => ({
    auditCas: async () => result(auditedCa('ca', { configured: 1, ...found })),
  });
  const { code, stdout } = await krillmanager(await formedWorld(1), ip, 'audit', { replace });
  expect([code, stdout.trimEnd().split('\n').at(-1)]).toEqual([0, last]);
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
    await runAudit({ machine: { ...machine, clock, auditCas }, say: () => undefined }, isRegular);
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
