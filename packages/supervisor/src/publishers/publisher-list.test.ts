import { mkdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { publisherListWriter } from './publisher-list.ts';

afterEach(() => void jest.restoreAllMocks());

/** What Krill has under one name at each check, or an event between two checks. */
type Step = 'absent' | 'empty' | 'objects' | 'ca' | 'CAs change' | 'failover' | 'three days';

test.each<[readonly Step[], string | undefined]>([
  [['objects', 'empty'], 'remote'],
  [['absent', 'empty'], 'remote'],
  [['objects', 'absent'], 'remote'],
  [['objects', 'absent', 'three days', 'absent'], undefined],
  [['empty', 'empty'], 'unknown'],
  [['absent', 'CAs change', 'empty', 'empty'], 'unknown'],
  [['objects', 'ca'], 'local'],
  [['ca', 'failover', 'empty'], 'local'],
  [['ca', 'absent', 'objects'], 'local'],
  [['ca', 'objects', 'three days', 'objects'], 'remote'],
])('after %j, the origin of a publisher is %s', async (steps, origin) => {
  const data = temporaryDirectory();
  const paths = { data, publisherList: join(data, 'publishers.json') };
  mkdirSync(join(data, 'cas'));
  let [nowMs, names] = [Date.now(), ['p']];
  jest.spyOn(Date, 'now').mockImplementation(() => nowMs);
  const api = { publishers: async () => names } as KrillApi;
  const start = () => publisherListWriter({ api, paths }, new AbortController().signal);
  let write = start();
  const version = { session: 's', serial: 1 };
  const check = (step: Step) => {
    names = step === 'absent' ? [] : ['p'];
    const publishers = { p: { objects: Number(step === 'objects'), size: 0 } };
    const stats = { ...version, last_update: '', rsync_base: '', publishers };
    const localNames = new Set(step === 'ca' ? names : []);
    return write({ version, stats, localNames, manifests: [], refusals: new Map() });
  };
  for (const step of steps) {
    if (step === 'CAs change') utimesSync(join(data, 'cas'), 1, 1);
    else if (step === 'failover') write = start();
    else if (step === 'three days') nowMs += 72 * hourMs;
    else await check(step);
  }
  expect(JSON.parse(readFileSync(paths.publisherList, 'utf8')).publishers[0]?.origin).toBe(origin);
});
