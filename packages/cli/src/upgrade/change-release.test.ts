import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { NodeStatus, ReleaseChange } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { changeRelease, copyChecked, runInstall } from './change-release.ts';

const change: ReleaseChange = { id: 'o', from: '1', to: '2', sha256: 'abc', state: 'trying' };
const well = { serving: { healthy: true, ready: true }, copies: [], storage: 'ok' } as const;

interface Incident {
  /** When a node with the new release is well, in seconds. */
  readonly isHealthy?: (seconds: number) => boolean;
  readonly installs?: () => Promise<void>;
}

async function run(
  { isHealthy = () => true, installs = async () => {} }: Incident,
  begun = change,
) {
  let [ms, release] = [0, begun.from];
  const recorded: string[] = [];
  const installed: string[] = [];
  const install = async (wanted: string): Promise<void> => {
    installed.push(wanted);
    release = wanted;
  };
  await changeRelease(begun, {
    install: async ({ to }) => {
      await install(to);
      await installs();
    },
    reinstall: install,
    agents: {
      status: async () => {
        const storage = release === '2' && !isHealthy(ms / 1000) ? 'down' : 'ok';
        const found = { ...well, release, storage, swarm: 'manager', problems: ['no disk'] };
        return found as unknown as NodeStatus;
      },
    },
    clock: {
      now: () => ms,
      sleep: async (passed) => {
        ms += passed;
      },
    },
    record: async ({ state, problem }) =>
      void recorded.push([state, problem].filter(Boolean).join(': ')),
  });
  return { recorded, installed };
}

test('a release stays if the node is well with it for a while', async () => {
  const late = await run({ isHealthy: (seconds) => seconds > 60 });
  expect(late).toEqual({ recorded: ['done'], installed: ['2'] });
});

const returned = (problem: string) => ({
  recorded: [`returning: ${problem}`, `returned: ${problem}`],
  installed: ['2', '1'],
});

test('the release before comes back if the node is never well for long', async () => {
  const problem =
    'waited 180 s for the node to be healthy with the new release, without success: no disk';
  expect(await run({ isHealthy: (seconds) => seconds % 9 < 5 })).toEqual(returned(problem));
});

test('the release before comes back if the new one cannot be installed', async () => {
  const installs = () => Promise.reject(new Error('the agent does not start'));
  expect(await run({ installs })).toEqual(returned('the agent does not start'));
});

test('a return that was interrupted goes on, and does not try the release again', async () => {
  const begun = { ...change, state: 'returning', problem: 'why' } as const;
  expect(await run({}, begun)).toEqual({
    recorded: ['returning: why', 'returned: why'],
    installed: ['1'],
  });
});

test('an earlier release only has to answer', async () => {
  const begun = { ...change, sha256: null };
  expect(await run({ isHealthy: () => false }, begun)).toMatchObject({ recorded: ['done'] });
});

test('a failed installation gives its reason in one line', async () => {
  const dir = temporaryDirectory();
  const script =
    '#!/bin/sh\necho "Job failed." >&2; echo "✗ no agent\n  see the log" >&2; exit 1\n';
  await writeFile(join(dir, 'install'), script, { mode: 0o755 });
  await expect(runInstall(dir)).rejects.toThrow(/^no agent$/);
});

test('only the ordered archive is unpacked', async () => {
  const dir = temporaryDirectory();
  const [from, to] = [join(dir, 'from'), join(dir, 'to')];
  await writeFile(from, 'release');
  const hash = createHash('sha256').update('release').digest('hex');
  await copyChecked(from, to, hash);
  expect(await readFile(to, 'utf8')).toBe('release');
  await expect(copyChecked(from, to, 'abc')).rejects.toThrow('not the archive that was ordered');
});
