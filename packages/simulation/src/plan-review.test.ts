import { expect, test } from '@jest/globals';
import { type Ip, paths, readableToAll, readSettings } from '@krillmanager/core';
import { addresses, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];
const planOf = async (world: FakeWorld, line: string) =>
  (await krillmanager(world, h1, `${line} --dry-run`)).stdout;
const fileOf = (world: FakeWorld) => world.at(h1).local.read(paths.configuration);

/** Runs `edit` with an editor that writes the applied configuration with these sections. */
async function edit(world: FakeWorld, sections: object, line: string, conditions?: Conditions) {
  const text = JSON.stringify({ ...JSON.parse(String(await fileOf(world))), ...sections });
  Object.assign(process.env, { VISUAL: 'printenv EDITED >', EDITED: text });
  return krillmanager(world, h1, `edit ${line}`, conditions);
}

test('a plan begins with the changed keys and the impact, also in JSON', async () => {
  const world = await formedWorld(3);
  const sections = { log: { level: 'info' }, backup: { remote: 'vault:' } };
  const { stderr: dryRunHint, json } = await edit(world, sections, '--dry-run --json');
  expect(json).toMatchObject({
    version: 1,
    changes: [
      { key: 'backup.remote', old: null, new: 'vault:' },
      { key: 'log.level', old: 'warn', new: 'info' },
    ],
    impact: ['Krill restarts', 'RRDP and rsync continue'],
  });
  expect(await world.at(h1).local.read(/--config=(\S+)/.exec(dryRunHint)?.[1] ?? '')).toContain(
    'vault:',
  );
  expect(await fileOf(world)).not.toContain('vault:');
  const { stderr } = await edit(world, sections, '--yes');
  expect(stderr.split('\n').slice(0, 5)).toEqual([
    'Changes:',
    '  backup.remote: (not set) → vault:',
    '  log.level: warn → info',
    'Impact: Krill restarts; RRDP and rsync continue',
    '1. save the settings for 3 nodes',
  ]);
  expect(stderr).toMatch(/^\d\. restart Krill$/m);
  expect(await fileOf(world)).toContain('vault:');
  expect(await planOf(world, 'init')).toBe('nothing to do\n');
  expect(await planOf(world, 'init --json')).toBe('{"version":1,"steps":[]}\n');
});

test('it shows no secret, and only the lines of a text that change', async () => {
  const world = await formedWorld(1);
  await initWith(world, [h1], { more: { nginx: { server: 'gzip off;\netag on;\n' } } });
  const server = 'gzip off;\nproxy_set_header Authorization "Bearer hush-1";\n';
  const krill = { mode: 'own', ca: 'ca', environment: { HSM_LOGIN: 'hush-2' } };
  const { stdout } = await edit(world, { krill, nginx: { server } }, '--dry-run');
  expect(stdout.split('\n').slice(1, 5)).toEqual([
    '  krill.environment.HSM_LOGIN: (not set) → [hidden]',
    '  nginx.server:',
    '    - etag on;',
    '    + proxy_set_header Authorization "Bearer [removed]";',
  ]);
  const { json } = await edit(world, { krill, nginx: { server } }, '--dry-run --json');
  expect(JSON.stringify(json.changes)).not.toContain('hush');
});

test('the impact follows the command', async () => {
  const world = await formedWorld(3);
  const impactOf = async (line: string) => /^Impact: (.*)/m.exec(await planOf(world, line))?.[1];
  expect(await impactOf('restart krill')).toBe('Krill restarts; RRDP and rsync continue');
  expect(await impactOf('restart nginx')).toBe('Krill keeps running; RRDP and rsync continue');
  expect(await planOf(world, 'restart nginx')).toContain(`restart nginx on ${h2}`);
  expect(await impactOf(`--slave-ips=none init`)).toContain(`${h3} stops serving`);
  expect(await impactOf('stop')).toBe('Krill stops; RRDP and rsync stop');
  await krillmanager(world, h1, 'stop --yes');
  expect(await impactOf('start')).toBe('Krill starts; RRDP and rsync start');
  expect(await planOf(world, 'start')).toContain(`start the serving containers on ${h2}`);
});

test('a drain announces a failover only for the node that runs Krill', async () => {
  const world = await formedWorld(3);
  const { node: busy } = (await krillmanager(world, h1, 'status --json')).json.krill;
  const idle = nodes.findLast((ip) => ip !== busy);
  expect(await planOf(world, `drain ${busy}`)).toContain(`fail Krill over from ${busy}`);
  const plan = await planOf(world, `drain ${idle}`);
  expect(plan).toContain('Impact: Krill keeps running;');
  expect(plan).not.toMatch(/fails? (Krill )?over/);
});

test('init says that a node is still drained', async () => {
  const world = await formedWorld(3);
  await krillmanager(world, h1, `drain ${h3} --yes`);
  expect((await krillmanager(world, h1, 'init')).stdout).toContain(`${h3} is still drained`);
  expect((await krillmanager(world, h1, 'init --json')).json.drained).toEqual([h3]);
});

test('status on a waiting slave says that it waits', async () => {
  const world = freshWorld({ nodes: 3 });
  await world.settle();
  const { code, stdout } = await krillmanager(world, h2, 'status');
  expect([code, stdout]).toEqual([1, expect.stringContaining('a slave that waits for a master')]);
});

const timing = { mode: 'own', ca: 'ca', settings: { timing_publish_hours_before_next: 500 } };

test('an edit that Krill refuses leaves the file as it was', async () => {
  const world = await formedWorld(1);
  const before = await fileOf(world);
  const replace = () => ({ tryKrill: async () => 'too many hours' });
  await expect(edit(world, { krill: timing }, '--yes', { replace })).rejects.toThrow('many hours');
  expect(await fileOf(world)).toBe(before);
  expect((await krillmanager(world, h1, 'init --json', { replace })).json.steps).toBe(0);
});

test('an edit that is interrupted after its settings are stored is completed by init', async () => {
  const world = await formedWorld(1);
  const log = { level: 'info' };
  await expect(edit(world, { log }, '--yes', { interruptedAfter: 1 })).rejects.toThrow(
    'interrupted',
  );
  await krillmanager(world, h1, 'init');
  expect((await readSettings(world.at(h1).files))?.log).toMatchObject(log);
});

const levelIn = async (world: FakeWorld) => (await readSettings(world.at(h1).files))?.log.level;

/** A cluster whose first server has a file, and whose second one has changed a setting since. */
async function changedElsewhere(change: (world: FakeWorld, text: string) => Promise<unknown>) {
  const world = await formedWorld(3);
  const text = String(await fileOf(world));
  await world.pass(1000);
  await change(world, text);
  await world.pass(1000);
  expect(await levelIn(world)).toBe('debug');
  return { world, text };
}

async function applyDraft(world: FakeWorld, text: string) {
  const edited = JSON.stringify({ ...JSON.parse(text), log: { level: 'debug' } });
  Object.assign(process.env, { VISUAL: 'printenv EDITED >', EDITED: edited });
  const { stderr } = await krillmanager(world, h2, 'edit --dry-run');
  const [, command = ''] = /later: krillmanager (--config=\/etc\/.*)/.exec(stderr) ?? [];
  await krillmanager(world, h2, command);
}

const applyVariable = (world: FakeWorld) =>
  krillmanager(world, h1, 'init', {
    replace: () => ({ environment: { KRILLMANAGER_LOG_LEVEL: 'debug' } }),
  });

test.each([
  ['the command of "edit --dry-run"', applyDraft, 'init'],
  ['a variable', applyVariable, `--slave-ips=${h2},${h3} init`],
])('an untouched file does not undo what %s has applied', async (_, change, line) => {
  const { world } = await changedElsewhere(change);
  expect((await krillmanager(world, h1, line)).stderr).toContain('was last written: log.level');
  expect([await levelIn(world), await fileOf(world)]).toEqual([
    'debug',
    expect.stringContaining('debug'),
  ]);
});

test('an init that repeats its variable has nothing to do, and leaves the file', async () => {
  const { world, text } = await changedElsewhere(applyVariable);
  const replace = () => ({ environment: { KRILLMANAGER_LOG_LEVEL: 'debug' } });
  const { stdout } = await krillmanager(world, h1, 'init --dry-run', { replace });
  await krillmanager(world, h1, 'init', { replace });
  expect([stdout, await fileOf(world)]).toEqual([expect.stringContaining('nothing to do'), text]);
});

test('the same text applies if it is named, or written again', async () => {
  const named = (await changedElsewhere(applyDraft)).world;
  await krillmanager(named, h1, `init --config=${paths.configuration}`);
  const { world, text } = await changedElsewhere(applyDraft);
  await world.at(h1).local.write(paths.configuration, text, readableToAll);
  await world.pass(1000);
  await krillmanager(world, h2, `drain ${h3} --yes`);
  await krillmanager(world, h1, 'init');
  expect([await levelIn(named), await levelIn(world)]).toEqual(['warn', 'warn']);
});

test('the events name each changed key, without secrets', async () => {
  const world = await formedWorld(1);
  await edit(
    world,
    { log: { level: 'info' }, krill: { mode: 'own', ca: 'ca', environment: { PIN: 'hush' } } },
    '--yes',
  );
  await world.pass(60_000);
  const { stdout } = await krillmanager(world, h1, 'events');
  expect(stdout).toContain('changes krill.environment.PIN: (not set) → [hidden]');
  expect(stdout).toContain('changes log.level: warn → info');
  expect(stdout).not.toContain('hush');
});
