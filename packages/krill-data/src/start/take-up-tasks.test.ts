import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { askForSerial, takeUpTasks } from './take-up-tasks.ts';

let root: string;
let tasks: string;

beforeEach(async () => {
  root = temporaryDirectory();
  tasks = join(root, 'tasks');
  await takeUpTasks(root);
});

const firstDueMs = async () => Number.parseInt(`${await readdir(join(tasks, 'pending'))}`, 10);

test('what a Krill that died was doing is to be done again', async () => {
  await writeFile(join(tasks, 'running', '1797521034482-update_rrdp_if_needed'), '{}');
  expect(await takeUpTasks(root)).toBe(false);
  expect(await readdir(join(tasks, 'running'))).toEqual(['keep']);
  expect(await readdir(join(tasks, 'pending'))).toEqual(['1797521034482-update_rrdp_if_needed']);
});

test('what writes files for all CAs waits for a minute, the rest does not', async () => {
  const now = 1_797_521_034_482;
  const republish = 'all_cas_republish_if_needed';
  const others = [`${now}-sync_repo_main`, `${now + 90_000}-update_stored_snapshots`];
  for (const name of [`${now - 1}-${republish}`, ...others]) {
    await writeFile(join(tasks, 'pending', name), '{}');
  }
  await takeUpTasks(root, now);
  const left = (await readdir(join(tasks, 'pending'))).toSorted();
  expect(left).toEqual([...others, `${now + 60_000}-${republish}`].toSorted());
});

test('manifests that were issued when Krill died may lack their tasks', async () => {
  await writeFile(join(tasks, 'running', '1797521034482-all_cas_republish_if_needed'), '{}');
  expect(await takeUpTasks(root)).toBe(true);
});

test('an empty task is dropped, because it would block all others', async () => {
  await writeFile(join(tasks, 'pending', '1797521034482-sync_repo_main'), '');
  expect(await takeUpTasks(root)).toBe(true);
  expect(await readdir(join(tasks, 'pending'))).toEqual([]);
});

test('Krill is asked for a serial once', async () => {
  for (const _ of [1, 2]) await askForSerial(root, new AbortController().signal);
  expect(await readdir(join(tasks, 'pending'))).toEqual([
    expect.stringMatching(/^\d{13}-update_rrdp_if_needed$/),
  ]);
});

test('a serial that Krill has put off after a failure is due at the start', async () => {
  await writeFile(join(tasks, 'pending', `${Date.now() + hourMs}-update_rrdp_if_needed`), '{}');
  await askForSerial(root, new AbortController().signal);
  expect(await firstDueMs()).toBeLessThanOrEqual(Date.now());
});

test('a Krill that restarts twice a minute renews its manifests within an hour', async () => {
  const dueMs = 1_797_521_034_482;
  await writeFile(join(tasks, 'pending', `${dueMs}-all_cas_republish_if_needed`), '{}');
  for (let now = dueMs; now <= dueMs + hourMs; now += 30_000) await takeUpTasks(root, now);
  expect(await firstDueMs()).toBeLessThanOrEqual(dueMs + hourMs);
});
