import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { containerLogs, type Frame } from './container-output.ts';

const time = (second: number): string => `2026-11-21T20:10:0${second}.5`;
const line = (second: number): string =>
  `${JSON.stringify({ log: `${second}\n`, stream: 'stdout', time: `${time(second)}Z` })}\n`;
const frame = (stream: number, text: string): string =>
  String.fromCharCode(stream, 0, 0, 0, 0, 0, 0, text.length) + text;

/** Reads from a dockerd that sends the first line, and then `ending`. @param files the newest first */
async function read(files: readonly string[], ending = '', Type = 'json-file'): Promise<string> {
  const directory = temporaryDirectory();
  const [socketPath, LogPath] = [join(directory, 'docker.sock'), join(directory, 'json.log')];
  for (const [age, text] of files.entries())
    writeFileSync(age === 0 ? LogPath : `${LogPath}.${age}`, text);
  await using dockerd = createServer(({ url = '' }, answer) => {
    const facts = { ApiVersion: '1.44', LogPath, HostConfig: { LogConfig: { Type } } };
    const log = frame(1, `${time(1)}00000000Z 1\n`) + ending;
    answer
      .setHeader('connection', 'close')
      .end(url.includes('/logs') ? log : JSON.stringify(facts));
  });
  await once(dockerd.listen(socketPath), 'listening');
  const request = {
    follow: false,
    tail: null,
    since: null,
    signal: new AbortController().signal,
  };
  const frames: Frame[] = [];
  for await (const some of containerLogs({ socketPath })('krill', request)) frames.push(...some);
  return frames.map(({ bytes }) => /damaged|\d(?=\n)/.exec(bytes.toString())?.[0]).join(' ');
}

const zeros = '\0'.repeat(300);
const failure = frame(3, 'Error grabbing logs: invalid character\n');

test.each([
  ['zeros', [line(1) + zeros + line(2) + line(3)], '1 damaged 2 3'],
  ['a torn line', [line(1) + line(2).slice(0, 20) + line(3)], '1 damaged 3'],
  ['damage in a rotated file', [line(3), `${line(1)}?\n${line(2)}`], '1 damaged 2 3'],
  ['no damage', [line(1)], '1'],
  ['a line that is just being written', [line(1) + line(2).slice(0, 20)], '1'],
])('a log with %s is read to its end', async (_what, files, expected) => {
  expect(await read(files)).toBe(expected);
  expect(await read(files, failure)).toBe(expected);
});

test.each([
  ['zeros', zeros],
  ['a torn line', line(2).slice(0, 20)],
  ['a line that is no JSON', '?\n'],
])('the lines that dockerd skips after %s are not left out', async (_what, damage) => {
  const file = line(1) + damage + line(2) + line(3) + line(4);
  const later = [4, 5].map((second) => frame(1, `${time(second)}00000000Z ${second}\n`));
  expect(await read([file], later.join(''))).toBe('1 damaged 2 3 4 5');
});

test("with another log driver, Docker's failure is passed on", async () => {
  await expect(read([], failure, 'local')).rejects.toThrow('Docker says: Error grabbing logs');
});
