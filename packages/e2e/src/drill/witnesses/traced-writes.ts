import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** The beginning of a system call that changes Krill's data. */
export interface TracedWrite {
  /** Seconds since the epoch. */
  readonly at: number;
  readonly pid: number;
  readonly call: string;
  /** As strace has written it. */
  readonly line: string;
}

const calls =
  'openat,write,pwrite64,writev,rename,renameat,renameat2,unlink,unlinkat,mkdir,mkdirat,ftruncate';
const straceArgv = ['strace', '-f', '-q', '-y', '-ttt', '-s', '0', '-e', `trace=${calls}`] as const;
const began = /^(\d+) +(\d+\.\d+) (\w+)\((.*)$/;
const resumed = /^(\d+) +\d+\.\d+ <\.\.\. \w+ resumed>(.*)$/;
/** The call changed nothing, e.g. because the bricks had already dropped this client. */
const failed = / = -1 E[A-Z]+ \(/;
const changing = /O_WRONLY|O_RDWR|O_CREAT/;
/**
 * Krill's rsync tree and its locks lie on a tmpfs. A file in .tmp has a random name, and becomes data
 * only by a rename, which counts.
 */
const sharedData = /\/var\/krill\/(?!data\/+(repo\/rsync|\.locks|\.tmp\/))/;

/** Runs strace on one Krill and its threads until it ends. */
export class TracedWrites {
  readonly pid: number;
  readonly #file: string;
  readonly #strace: ChildProcess;

  constructor(pid: number, file: string) {
    this.pid = pid;
    this.#file = file;
    const [program, ...options] = straceArgv;
    this.#strace = spawn(program, [...options, '-o', file, '-p', String(pid)], {
      stdio: 'ignore',
    });
  }

  read(): readonly TracedWrite[] {
    // Krill may have ended before strace began.
    if (!existsSync(this.#file)) return [];
    return parseTrace(readFileSync(this.#file, 'utf8')).map((write) => ({
      ...write,
      pid: this.pid,
    }));
  }

  stop(): void {
    this.#strace.kill('SIGTERM');
  }
}

/** Parses strace's output. A call without a recorded end counts, because it may have succeeded. */
export function parseTrace(text: string): readonly Omit<TracedWrite, 'pid'>[] {
  const writes = new Set<Omit<TracedWrite, 'pid'>>();
  const open = new Map<string, Omit<TracedWrite, 'pid'>>();
  for (const line of text.split('\n')) {
    const [, waiting = '', outcome = ''] = resumed.exec(line) ?? [];
    const ended = open.get(waiting);
    if (ended && failed.test(outcome)) writes.delete(ended);
    open.delete(waiting);
    const [, thread = '', at, call = '', rest = ''] = began.exec(line) ?? [];
    if (at === undefined || !sharedData.test(rest) || failed.test(rest)) continue;
    if (call === 'openat' && !changing.test(rest)) continue;
    const write = { at: Number(at), call, line };
    writes.add(write);
    if (rest.endsWith('<unfinished ...>')) open.set(thread, write);
  }
  return [...writes];
}
