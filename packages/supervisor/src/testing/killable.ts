import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { quickKeys } from '@krillmanager/testkit/quick-keys/quick-keys';
import { runProgram } from '@krillmanager/testkit/run-program';
import { waitUntil } from '@krillmanager/testkit/until';
import { krillBuild } from './krill-build.ts';
import { compileCache } from './staged-supervisor.ts';

/** KRILLMANAGER_KRILL shows what another Krill does. */
const built = krillBuild();
export const { programs } = built;
/** The first start of a test bed makes some forty keys, and the machine may be busy. */
export const timeoutMs = 300_000;

/** The nth write to a path that contains the text. */
export type Write = readonly [nth: number, text: string];

const socketOf = (root: string) => ({ KRILL_CLI_SERVER: `unix://${root}/tmp/krill.sock` });

export const runKrillc = (root: string, line: string) =>
  runProgram(`${programs}/krillc`, line.split(' '), {
    env: socketOf(root),
    timeoutMs,
  });

/** Counts from now on. It holds for the program that runs in `root`, or for the next one. */
export const killAt = (root: string, write: Write): Promise<void> =>
  writeFile(join(root, 'kill'), write.join(' '));

export type Killable = ReturnType<typeof startKillable>;

/** Starts Krill or its supervisor. It needs no namespace, so it also works in a container. */
export function startKillable(root: string, argv: readonly string[]) {
  const [library, order] = [join(root, 'kill.so'), join(root, 'kill')];
  const source = join(import.meta.dirname, 'kill-at-write.c');
  if (!existsSync(library)) execFileSync('gcc', ['-shared', '-fPIC', '-o', library, source]);
  const script = `trap '' XFSZ; LD_PRELOAD=${library}:${quickKeys()} exec "$@"`;
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', 'sh', '-c', script, 'sh', ...argv], {
    env: {
      PATH: `${root}/bin:${programs}:${process.env['PATH']}`,
      KILL_AT_WRITE: order,
      ...built.environment,
      ...socketOf(root),
      ...compileCache,
    },
    cwd: root,
    stdio: ['ignore', 'ignore', 'pipe'],
    // In a process group of its own, because the kill takes the whole group.
    detached: true,
  });
  let output = '';
  child.stderr.on('data', (chunk) => {
    output += chunk;
  });
  const ended = once(child, 'close');
  const runs = (): boolean => child.exitCode === null && child.signalCode === null;
  return {
    pid: child.pid,
    runs,
    said: () => output,
    /** @returns false if the program has ended first */
    reaches: async (condition: () => boolean | Promise<boolean>): Promise<boolean> => {
      let isReached = false;
      const isOver = async () => {
        isReached = runs() && (await condition());
        return isReached || !runs();
      };
      await waitUntil(isOver, () => `${condition}\n${output}`, timeoutMs);
      return isReached;
    },
    kill: async (): Promise<void> => {
      child.kill('SIGKILL');
      await ended;
      for (const file of [order, `${order}.count`]) rmSync(file, { force: true });
    },
  };
}
