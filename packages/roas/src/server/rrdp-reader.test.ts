import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { rrdpReader } from './rrdp-reader.ts';

test('only a new session, or a gap in the deltas, costs another snapshot', async () => {
  const [dir, base] = [temporaryDirectory(), 'https://rrdp.test/'];
  const repository = new RrdpRepository({
    dir,
    notificationUri: `${base}notification.xml`,
    keepDeltas: 2,
  });
  const fetched: string[] = [];
  const read = rrdpReader((url) => {
    if (!url.endsWith('notification.xml')) fetched.push(basename(url, '.xml'));
    return readFile(url.replace(base, `${dir}/`));
  });
  const uriOf = (name: string) => `rsync://rsync.test/repo/${name}.gbr`;
  const names = async () =>
    (await read(repository.notificationUri)).map(({ text }) => basename(text, '.gbr')).join('');
  const add = (name: string) => repository.publish(uriOf(name), name).commit();

  add('a');
  const firstNotification = repository.notification();
  expect(await names()).toBe('a');
  add('b').withdraw(uriOf('a')).commit();
  expect([await names(), await names()]).toEqual(['b', 'b']);
  repository.writeNotification(firstNotification);
  expect(await names()).toBe('b');
  expect(fetched).toEqual(['snapshot', 'delta', 'delta']);

  for (const name of 'cde') add(name);
  expect(await names()).toBe('bcde');
  repository.withdraw(uriOf('b')).commit().resetSession().commit();
  expect(await names()).toBe('cde');
  expect(fetched.slice(3)).toEqual(['snapshot', 'snapshot']);
});
