/** With KRILLMANAGER_WRITE=1, these tests write the pages instead of comparing them. */

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { defineOptions } from '@krillmanager/krillsync/define-options';
import type { Command } from 'commander';
import { krillsyncManPage } from './man-page.ts';

const silent = { write() {} };
const command = defineOptions({
  stdout: silent,
  stderr: silent,
  version: '',
}) as unknown as Command;

function expectPage(file: string, page: string): void {
  if (process.env['KRILLMANAGER_WRITE'] === '1') writeFileSync(file, page);
  else expect(readFileSync(file, 'utf8')).toBe(page);
}

test('the man page is made from the definitions of the options', () => {
  expectPage('docs/krillsync.1', krillsyncManPage(command));
});

test('so is the list of options in the manual', () => {
  const file = 'docs/krillsync.md';
  const list = /(?<=^```\n)Usage: krillsync [^`]*/m;
  const page = readFileSync(file, 'utf8');
  const help = command.configureHelp({ helpWidth: 120 }).helpInformation();
  expect(page).toMatch(list);
  expectPage(
    file,
    page.replace(list, () => help),
  );
});
