import { readdir, readFile } from 'node:fs/promises';

/** What /proc says about a process's threads. It tells a busy Krill from a hung one. */
export interface Activity {
  /** The context switches of all threads. The count changes with any work, however little. */
  readonly switches: number;
  /**
   * - `running`: a thread has a processor, or waits for one.
   * - `storage`: a thread waits for the volume or a disk, or the kernel does not say for what.
   * - `stopped`: by a signal or a debugger.
   * - `asleep`: all wait for something else, such as a lock or a socket.
   */
  readonly state: 'running' | 'storage' | 'stopped' | 'asleep';
}

const byPrecedence = ['running', 'storage', 'asleep', 'stopped'] as const;

/** @throws Error if the process has exited */
export async function readActivity(pid: number, proc = '/proc'): Promise<Activity> {
  const tasks = `${proc}/${pid}/task`;
  const threads = await Promise.all(
    (await readdir(tasks)).map((id) => readThread(`${tasks}/${id}`)),
  );
  return {
    switches: threads.reduce((sum, { switches }) => sum + switches, 0),
    state: byPrecedence.find((each) => threads.some(({ state }) => state === each)) ?? 'running',
  };
}

async function readThread(thread: string): Promise<Activity> {
  // A thread that exits meanwhile gives ENOENT or ESRCH.
  const status = await readFile(`${thread}/status`, 'utf8').catch(() => '');
  const waitChannel = await readFile(`${thread}/wchan`, 'utf8').catch(() => unknownWaitChannel);
  const counts = [...status.matchAll(/voluntary_ctxt_switches:\s+(\d+)/g)];
  return {
    switches: counts.reduce((sum, [, count]) => sum + Number(count), 0),
    state: stateOf(/^State:\s+(\S)/m.exec(status)?.[1], waitChannel),
  };
}

const unknownWaitChannel = '0';

/** A thread that waits for a FUSE mount has the ordinary state S. Only its wait channel shows the cause. */
function stateOf(letter: string | undefined, waitChannel: string): Activity['state'] {
  if (letter === 'T' || letter === 't') return 'stopped';
  if (letter === 'D') return 'storage';
  if (letter !== 'S') return 'running';
  const isStorage =
    waitChannel === unknownWaitChannel || /fuse|request_wait_answer/.test(waitChannel);
  return isStorage ? 'storage' : 'asleep';
}
