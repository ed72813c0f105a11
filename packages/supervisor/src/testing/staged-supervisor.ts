import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { dataPatches } from '@krillmanager/core';
import { waitUntil } from '@krillmanager/testkit/until';

const supervisor = fileURLToPath(new URL('./stage-supervisor.ts', import.meta.url));

/** Without it, half of a supervisor's start is spent on compiling it. */
export const compileCache = {
  NODE_COMPILE_CACHE: join(import.meta.dirname, '../../../../node_modules/.cache/supervisor'),
};

/** The supervisor in a separate process. */
export class StagedSupervisor {
  readonly process: ChildProcess;
  /** Exit code or signal. */
  readonly ended: Promise<number | NodeJS.Signals | null>;
  said = '';

  constructor(root: string, clusterId: string) {
    const flags = ['--disable-warning=ExperimentalWarning'];
    const path = `${join(root, 'bin')}:${process.env['PATH']}`;
    this.process = spawn(process.execPath, [...flags, supervisor, root, clusterId], {
      env: { PATH: path, KRILLMANAGER_KRILL_PATCHES: dataPatches.join(), ...compileCache },
      stdio: ['ignore', 'inherit', 'pipe'],
    });
    this.process.stderr?.on('data', (chunk: Buffer) => {
      this.said += chunk.toString('utf8');
    });
    this.ended = new Promise((resolve) =>
      this.process.once('exit', (code, signal) => resolve(code ?? signal)),
    );
  }

  kill(signal: NodeJS.Signals): void {
    this.process.kill(signal);
  }

  /** Kills its children too, as the end of a container does. A Krill that was just spawned has no death signal yet. */
  killWithChildren(): void {
    if (this.process.kill('SIGSTOP')) spawnSync('pkill', ['-KILL', '-P', String(this.process.pid)]);
    this.kill('SIGKILL');
  }

  /** Waits for a message of the supervisor. The error contains its other messages. */
  async says(words: string): Promise<void> {
    await waitUntil(
      () => this.said.includes(words),
      () => `"${words}" in "${this.said}"`,
    );
  }
}
