import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Containers, Release } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { tryImage } from './try-image.ts';

const tryWith = (runOnce: Containers['runOnce']) =>
  tryImage({ runOnce }, 'nginx', { images: { nginx: 'nginx:1' } } as Release);

/** The real script, with this content as its program. */
const tryProgram = (content: string | null) =>
  tryWith(async ({ argv }, streams) => {
    const directory = temporaryDirectory();
    if (content !== null) writeFileSync(join(directory, 'nginx'), content, { mode: 0o755 });
    const { status, stdout } = spawnSync('/bin/sh', argv.slice(1), { env: { PATH: directory } });
    await streams.stdout(stdout);
    return status ?? -1;
  });

const tryRefusal = (message: string) => tryWith(() => Promise.reject(new Error(message)));

test('a missing or empty program is damage, and so is a missing layer', async () => {
  expect(await tryProgram('echo 1.26 >&2')).toBeNull();
  expect(await tryProgram(null)).toContain('not found');
  expect(await tryProgram('')).toBe('nginx -v prints nothing');
  expect(
    await tryRefusal('open /var/lib/docker/overlay2/3f/committed: no such file or directory'),
  ).toContain('overlay2');
});

test('a lack of disk or memory says nothing about the image, and nor does a silent Docker', async () => {
  await expect(tryProgram('kill -9 $$')).rejects.toThrow('could not be checked');
  for (const message of [
    'mkdir /var/lib/docker/overlay2/3f: no space left on device',
    'Docker does not answer',
  ])
    await expect(tryRefusal(message)).rejects.toThrow(message);
});
