import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const env = { ...process.env, XDG_STATE_HOME: temporaryDirectory() };
const sh = (line: string) => runProgram('sh', ['-c', line], { env, timeoutMs: 8 * minuteMs });
const quickstart = join(import.meta.dirname, '../../../../scripts/quickstart');

jest.setTimeout(10 * minuteMs);

afterAll(() => sh(`${quickstart} --stop`));

test('the quickstart without hosts serves valid ROAs, and --stop leaves nothing', async () => {
  const { code, stdout, stderr } = await sh(`${quickstart} --local`);
  expect({ code, stderr }).toEqual({ code: 0, stderr });
  expect(stdout).toMatch(/100 valid ROA payloads.*This is no cluster.*quickstart --stop/s);
  const lookAround = () => Promise.all((stdout.match(/^ {2}.*/gm) ?? []).map(sh));
  expect((await lookAround()).map((each) => each.stdout)).toEqual(
    ['<notification ', 'benchmark-9', 'benchmark-9'].map((text) => expect.stringContaining(text)),
  );
  expect((await sh(`${quickstart} --local`)).stdout).toBe(stdout);

  const [dir = ''] = /\S+krillmanager-local-\w+/.exec(stdout) ?? [];
  const processes = async () => (await sh(`pgrep -cf '${dir}[/]'`)).stdout.trim();
  expect(Number(await processes())).toBeGreaterThanOrEqual(4);
  expect((await sh(`${quickstart} --stop`)).code).toBe(0);
  expect([existsSync(dir), await processes()]).toEqual([false, '0']);
});
