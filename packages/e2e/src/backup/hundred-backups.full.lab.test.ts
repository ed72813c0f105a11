import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { makeBackup } from '@krillmanager/backup/archive/make-backup';
import { minuteMs } from '@krillmanager/core';
import { writeExport } from '@krillmanager/krill-data';
import { freezeOf } from '@krillmanager/supervisor/export/freeze';
import { isFull } from '@krillmanager/testkit/counts';
import { quickKeys } from '@krillmanager/testkit/quick-keys/quick-keys';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually } from '@krillmanager/testkit/until';

const run = promisify(execFile);
const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const registry = { cas: 3, roas: 30 };
const rounds = isFull ? 100 : 10;

jest.setTimeout((isFull ? 60 : 10) * minuteMs);

let work: string;
let krill: ChildProcess;

/** Starts a Krill on this machine, on the loopback of a network of its own. */
beforeAll(async () => {
  work = temporaryDirectory();
  const { cas, roas } = registry;
  const { stdout } = await run(here('../scale/make-registry'), [String(cas), String(roas)]);
  execFileSync('tar', ['-xf', stdout.trim(), '-C', work]);
  for (const name of ['config', 'tls', 'krill/guard', 'krill/ta']) {
    await mkdir(join(work, 'volume', name), { recursive: true });
  }
  await writeFile(join(work, 'volume/cluster.json'), '{}');
  // A copy, because lone-krill hides /var, where the checkout may be.
  const env = { ...process.env, LD_PRELOAD: join(work, 'quick-keys.so') };
  await copyFile(quickKeys(), env.LD_PRELOAD);
  krill = spawn(here('./lone-krill'), [work], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  await eventually(
    () => krillc('list').catch(() => ''),
    (text) => text.includes('benchmark-0'),
    minuteMs,
  );
});
afterAll(async () => {
  krill.kill('SIGKILL');
  await once(krill, 'close');
});

const program = execFileSync(here('../../../../scripts/cargo-tool'), ['krill'], {
  encoding: 'utf8',
}).trim();

async function krillc(...argv: readonly string[]): Promise<string> {
  const env = { ...process.env, KRILL_CLI_SERVER: `unix://${work}/krill.sock` };
  return (await run(`${program}/krillc`, argv, { env })).stdout;
}

/** Adds one ROA after the other to a CA until it is stopped. */
function addRoas(ca: string, at: number) {
  let [taken, isStopped] = [0, false];
  const running = (async () => {
    while (!isStopped) {
      const roa = `10.0.${at}.${taken % 256}/32 => ${64_512 + (taken >> 8)}`;
      await krillc('roas', 'update', '--ca', ca, '--add', roa);
      taken += 1;
    }
  })();
  return {
    taken: () => taken,
    stop: () => {
      isStopped = true;
      return running;
    },
  };
}

async function backUp(file: string): Promise<void> {
  const copy = new PassThrough();
  const pid = krill.pid ?? 0;
  const freeze = () => void krill.kill('SIGSTOP');
  const thaw = () => void krill.kill('SIGCONT');
  const [made] = await Promise.all([
    makeBackup(file, {
      krill: copy,
      volume: join(work, 'volume'),
      configuration: null,
      release: '1',
      cluster: 'c',
      now: new Date(),
      progress: () => undefined,
    }),
    writeExport(join(work, 'data'), freezeOf({ pid, freeze, thaw }), copy).then(() => copy.end()),
  ]);
  expect(made.objects).toBeGreaterThan(registry.cas * registry.roas);
}

test(`${rounds} backups of a busy Krill have each CA with all its ROAs`, async () => {
  const busy = ['benchmark-0', 'benchmark-1', 'benchmark-2'];
  const load = busy.map(addRoas);
  const backups: { file: string; before: readonly number[] }[] = [];
  for (let at = 0; at < rounds; at += 1) {
    const file = join(work, `${at}.tgz`);
    backups.push({ file, before: load.map(({ taken }) => taken()) });
    await backUp(file);
  }
  await Promise.all(load.map(({ stop }) => stop()));
  for (const { file, before } of backups) {
    const { stdout } = await run(here('./list-backup'), [file]);
    const roas = new Map(
      stdout
        .trim()
        .split('\n')
        .map((line) => line.split(' '))
        .map(([ca = '', count]) => [ca, Number(count)]),
    );
    expect(roas.size).toBe(registry.cas + 1);
    for (const [index, ca] of busy.entries()) {
      expect(roas.get(ca)).toBeGreaterThanOrEqual(registry.roas + (before[index] ?? 0));
    }
  }
  const added = load.reduce((sum, { taken }) => sum + taken(), 0);
  process.stdout.write(`${added} ROAs were added meanwhile\n`);
  expect(added).toBeGreaterThan(rounds);
});
