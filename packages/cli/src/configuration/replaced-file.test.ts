import { expect, test } from '@jest/globals';
import { parseConfiguration, recordReplaced, serviceSettings } from '@krillmanager/core';
import { isReplaced } from './replaced-file.ts';

const text = (level: string) =>
  `domains: rpki.example.net\ntls: { mode: private }\nlog: { level: ${level} }\n`;
const settings = (level: string) =>
  serviceSettings(parseConfiguration({ file: { name: 'km.yaml', text: text(level) } }));

test('a file is outdated if edit has replaced its settings, until init applies them again', async () => {
  const stored = new Map<string, string>();
  const files = {
    read: async (path: string) => stored.get(path) ?? null,
    write: async (path: string, content: string) => void stored.set(path, content),
  };
  const [warn, info, debug] = ['warn', 'info', 'debug'].map(settings) as [never, never, never];
  const isOutdated = (level: string, applied: never) =>
    isReplaced(text(level), applied, JSON.parse([...stored.values()][0] ?? '[]'));

  await recordReplaced(files, null, warn);
  expect(isOutdated('warn', warn)).toBe(false);
  await recordReplaced(files, warn, info);
  await recordReplaced(files, info, debug);
  expect(isOutdated('warn', debug)).toBe(true);
  expect(isOutdated('info', debug)).toBe(true);
  expect(isOutdated('error', debug)).toBe(false);
  expect(isOutdated('no level', debug)).toBe(false);
  await recordReplaced(files, null, warn);
  expect(isOutdated('warn', warn)).toBe(false);
  expect(isOutdated('info', warn)).toBe(true);
});
