import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { isProcessRunning } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';

const source = (path: string): string => JSON.stringify(import.meta.resolve(path));

/** Runs code in a command on a real terminal, until it has written the file "begun" or asks. */
async function onTerminal(code: string) {
  const cwd = temporaryDirectory();
  const path = (name: string): string => join(cwd, name);
  writeFileSync(
    path('command.mjs'),
    `import { writeFileSync } from 'node:fs';
    import { runCommand } from ${source('../../host/src/run.ts')};
    import { askText } from ${source('./ask.ts')};
    import { hangUp, onClosedOutput, outliveTerminal } from ${source('./hang-up.ts')};
    import { allWritten } from ${source('./render/write-text.ts')};
    import { onInterrupt } from ${source('./run/on-interrupt.ts')};
    outliveTerminal();
    onClosedOutput(() => {});
    // As the child that holds the lock on the volume, it keeps the process alive.
    setInterval(() => {}, 1000);
    hangUp.onabort = () => writeFileSync('closed', '');
    writeFileSync('pid', String(process.pid));
    const step = () => runCommand(['sh', '-c', ': >begun; until [ -e closed ]; do sleep 0.1; done']);
    const result = await (async () => { ${code} })().catch((error) => error.message);
    process.stderr.write('progress\\n');
    process.stdout.write('result\\n');
    await allWritten();
    writeFileSync('result', result);
    process.exit(0);`,
  );
  // The shell leads the session. At its exit, the kernel sends SIGHUP to the foreground process group.
  const line = `trap : INT; ${process.execPath} command.mjs; :`;
  const env = { ...process.env, SHELL: '/bin/sh' };
  const terminal = spawn('script', ['-qc', line, '/dev/null'], { cwd, env });
  let screen = '';
  terminal.stdout.on('data', (chunk) => {
    screen += chunk;
  });
  await waitUntil(
    () => existsSync(path('begun')) || screen.includes('Sure?'),
    () => screen,
  );
  return {
    type: (keys: string) => terminal.stdin.write(keys),
    close: () => Promise.all([once(terminal, 'exit'), terminal.kill('SIGKILL')]),
    result: async (): Promise<string> => {
      await waitUntil(() => !isProcessRunning(Number(readFileSync(path('pid'), 'utf8'))));
      return existsSync(path('result')) ? readFileSync(path('result'), 'utf8') : 'it has died';
    },
  };
}

const plan = 'onInterrupt(() => {}); await step();';
const question = `return askText({ message: 'Sure?' })`;

test.each([
  ['a plan and its programs run to their end', `${plan} return 'done'`, 'done'],
  ['an open question stops the command', question, 'stopped'],
  ['a later question stops the command', `${plan} ${question}`, 'stopped'],
])('if the terminal closes, %s', async (_what, code, expected) => {
  const command = await onTerminal(code);
  await command.close();
  expect(await command.result()).toBe(expected);
});

test('Ctrl-C still reaches the program that a plan waits for', async () => {
  const command = await onTerminal(plan);
  command.type('\u0003');
  expect(await command.result()).toContain('SIGINT');
});
