import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { waitUntil } from './until.ts';

const parentProgram = `
import ctypes, os, sys, threading
pid = os.fork()
if pid == 0:
    if sys.argv[1] == 'false': os._exit(0)
    threading.Thread(target=sys.stdin.read).start()
    ctypes.CDLL(None).pthread_exit(None)
os.write(1, b'%d' % pid)
sys.stdin.read()
os.kill(pid, 9)
os.wait()`;

/**
 * A process in state Z. Its parent reaps it on disposal.
 * @param hasLiveThread only its main thread has exited
 */
export async function makeZombie({ hasLiveThread = false } = {}) {
  const parent = spawn('python3', ['-c', parentProgram, String(hasLiveThread)]);
  await once(parent, 'spawn');
  const pid = Number(await once(parent.stdout, 'data'));
  await waitUntil(() => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z '), 'a zombie');
  return {
    pid,
    async [Symbol.asyncDispose]() {
      parent.stdin.end();
      await once(parent, 'exit');
    },
  };
}
