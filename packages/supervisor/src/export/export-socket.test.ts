import { existsSync, readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { isProcessRunning } from '@krillmanager/host';
import { waitUntil } from '@krillmanager/testkit/until';
import { KrillStage } from '../testing/krill-stage.ts';

let stage: KrillStage;
beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

const copy = (): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const asked = request({ socketPath: stage.paths.exports, agent: false });
    asked.once('response', resolve).once('error', reject).end();
  });

const stateOf = (pid: number): string =>
  /^State:\t(.)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '';

/** Too much for the socket's buffers, so that the export waits for its reader. */
async function addLargeFile(): Promise<void> {
  await mkdir(join(stage.paths.data, 'ca_objects'));
  await writeFile(join(stage.paths.data, 'ca_objects/a.json'), Buffer.alloc(20_000_000));
}

test('the supervisor copies the data, one copy at a time, and Krill goes on', async () => {
  const { supervisor, krill } = await stage.running();
  await writeFile(join(stage.paths.data, 'cas/ca/command-0.json'), '{"first":"command"}');
  await addLargeFile();
  await waitUntil(() => existsSync(stage.paths.exports), 'the socket');
  const answers = await Promise.all([copy(), copy()]);
  expect(answers.map(({ statusCode }) => statusCode).toSorted()).toEqual([200, 409]);
  const texts = await Promise.all(answers.map((answer) => text(answer)));
  expect(texts.join('')).toContain('{"first":"command"}');
  await supervisor.says('Krill was frozen for');
  expect(stateOf(krill)).not.toBe('T');
});

test('Krill goes on if the reader disappears, and ends with its supervisor', async () => {
  const { supervisor, krill } = await stage.running();
  await addLargeFile();
  await waitUntil(() => existsSync(stage.paths.exports), 'the socket');
  (await copy()).destroy();
  await supervisor.says("Krill's data was not copied");
  expect(stateOf(krill)).not.toBe('T');
  process.kill(krill, 'SIGSTOP');
  await waitUntil(() => stateOf(krill) === 'T', 'the standstill');
  supervisor.kill('SIGKILL');
  await waitUntil(() => !isProcessRunning(krill), 'the end of a Krill that stands still');
});
