import { existsSync } from 'node:fs';
import { readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { isProcessRunning } from '@krillmanager/host';
import { waitUntil } from '@krillmanager/testkit/until';
import { KrillStage } from './testing/krill-stage.ts';

let stage: KrillStage;

beforeEach(async () => {
  stage = await KrillStage.prepare();
});
afterEach(() => stage.end());

describe('the first start', () => {
  test('initialises Krill with a CA of its own, once, and says so', async () => {
    const supervisor = stage.start();
    await supervisor.says('Krill is initialised');
    expect(await stage.state()).toEqual({ state: 'initialised' });
    const { exchange, permit } = stage.paths;
    expect(existsSync(permit)).toBe(false);
    expect((await stage.log()).filter((line) => line.startsWith('krillc'))).toEqual([
      'krillc pubserver server init --rrdp https://r.test/rrdp/ --rsync rsync://s.test/repo/ <>',
      'krillc add --ca main <>',
      'krillc repo request --ca main <>',
      `krillc pubserver publishers add --request ${exchange} <answer to repo request>`,
      `krillc repo configure --ca main --response ${exchange} <answer to pubserver publishers>`,
    ]);
    supervisor.kill('SIGTERM');
    expect(await supervisor.ended).toBe(0);
    expect((await stage.log()).at(-1)).toBe('term');
  });

  test('of a test bed keeps what its trust anchor published', async () => {
    const { settings, trustAnchor } = stage.paths;
    const text = JSON.parse(await readFile(settings, 'utf8'));
    await stage.write(settings, { ...text, krill: { mode: 'testbed', cas: 1, roas: 1 } });
    const supervisor = stage.start();
    await supervisor.says('initialising Krill');
    await pause(500);
    expect(await stage.state()).toEqual({ state: 'initialising', mode: 'testbed' });
    expect(existsSync(stage.paths.waiting)).toBe(true);
    await stage.answers('ta/ta.cer', 'certificate');
    await stage.answers('ta/ta.tal', 'locator');
    await supervisor.says('Krill is initialised');
    expect(await readFile(join(trustAnchor, 'ta.tal'), 'utf8')).toBe('locator');
    const encoded = await readFile(join(trustAnchor, 'ta.cer.b64'), 'utf8');
    expect(Buffer.from(encoded, 'base64').toString()).toBe('certificate');
    expect((await stat(join(trustAnchor, 'ta.tal'))).mode & 0o777).toBe(0o644);
    await waitUntil(() => !existsSync(stage.paths.waiting), 'the end of waiting');
  });

  const begun = (mode: string) => stage.write(stage.paths.state, { state: 'initialising', mode });
  const commands = ['pubserver server', 'add', 'repo request', 'repo configure'];

  test.each([
    [[], commands],
    [['server'], commands.slice(1)],
    [['server', 'ca'], commands.slice(2)],
    [['server', 'ca', 'publisher'], commands.slice(3)],
    [['server', 'ca', 'publisher', 'repo'], []],
  ])('that died when %j was done goes on from there', async (done, expected) => {
    await begun('own');
    await rm(stage.paths.permit);
    await stage.did(...done);
    const supervisor = stage.start();
    await supervisor.says("resuming Krill's initialisation");
    await supervisor.says('Krill is initialised');
    expect(await stage.state()).toEqual({ state: 'initialised' });
    const output = (await stage.log()).filter((line) => line.startsWith('krillc'));
    for (const command of commands) {
      const found = output.filter((line) => line.startsWith(`krillc ${command} `));
      expect([command, found.length]).toEqual([command, expected.includes(command) ? 1 : 0]);
    }
  });

  test('of a test bed that died is not resumed, but can be started over', async () => {
    await begun('testbed');
    const supervisor = stage.start();
    await supervisor.says('cannot be resumed; run "krillmanager init": it offers to start over');
    expect(await stage.refusal()).toMatchObject({ startOver: true });
  });

  test.each([
    [
      'krillc fails',
      '#!/bin/sh\n[ $1 = health ] || { echo no such thing >&2; exit 1; }\n',
      'no such thing',
    ],
    ['Krill ends', null, 'Krill has exited: exit code 3'],
  ])('that fails because %s says so, and ends Krill', async (_why, krillc, because) => {
    if (krillc === null) await stage.program('krill', '#!/bin/sh\nexit 3\n');
    else await stage.program('krillc', krillc);
    const supervisor = stage.start();
    await supervisor.says('its initialisation failed: ');
    expect(supervisor.said).toContain(because);
    expect(await stage.locksAreFree()).toBe(true);
    expect((await stage.krills()).filter(isProcessRunning)).toEqual([]);
    expect(await stage.state()).toEqual({ state: 'initialising', mode: 'own' });
    expect(await stage.refusal()).toMatchObject({ startOver: false });
  });

  test('that cannot begin keeps the permit', async () => {
    const { settings } = stage.paths;
    await stage.write(settings, { ...JSON.parse(await readFile(settings, 'utf8')), nodes: [] });
    const supervisor = stage.start();
    expect(await supervisor.ended).not.toBe(0);
    expect(supervisor.said).toContain('no address of this server');
    expect(existsSync(stage.paths.permit)).toBe(true);
    expect(await stage.state()).toBe(null);
    expect(await stage.krills()).toEqual([]);
  });
});
