import { expect, test } from '@jest/globals';
import { messageOf } from '@krillmanager/core';
import { parseAspaFile } from '../aspa-file.ts';
import { warnOfAspas } from '../listed-aspas.ts';
import { aspaKind } from '../payload-kinds.ts';
import type { Connection } from './connect.ts';
import { serverTarget } from './server-target.ts';

const target = serverTarget({ api: {} } as Connection, {} as Parameters<typeof serverTarget>[1]);
const observed = (holds: boolean) => new Map([['a', { current: [], holds: () => holds }]]);

test('no hint names krillc, which a pipeline lacks', async () => {
  const file = parseAspaFile(Buffer.from('ca,customer,provider\na,1,2'));
  const refusal = await Promise.try(aspaKind.plan, file, observed(false), target).catch(messageOf);
  expect(refusal).toMatch(/does not hold AS1: Krill's web interface/);
  const withoutAspas = { ...target, aspas: async () => [] };
  expect(
    await warnOfAspas([{ customer: 1, providers: [2] }], observed(true), withoutAspas),
  ).toEqual([
    expect.stringContaining('add AS1 => AS2 for CA a to the file of "krillmanager aspas apply"'),
  ]);
});
