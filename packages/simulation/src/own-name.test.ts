import { expect, test } from '@jest/globals';
import { readSettings } from '@krillmanager/core';
import { addresses, freshWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';

const [h1] = addresses(1);
const name = 'vps1.example.net';

/** A new server without a configuration, and without a terminal. */
function newServer(environment = {}) {
  const world = freshWorld({ nodes: 1 });
  const run = (line: string) =>
    krillmanager(world, h1, line, {
      replace: ({ network }) => ({
        environment,
        network: { ...network, hostName: async () => name },
      }),
    });
  return { world, run };
}

test.each([
  ['--private init', {}],
  ['--private init --json --no-input', {}],
  ['--private init', { KRILLMANAGER_DOMAINS_KRILL: 'krill.example.net' }],
  ['init', { KRILLMANAGER_TLS_MODE: 'private' }],
])('"%s" with %j does not take the host name unasked', async (line, environment) => {
  await expect(newServer(environment).run(line)).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringContaining(name),
    hint: expect.stringContaining('--yes'),
  });
});

test('--yes takes the host name, and the formed cluster needs no second one', async () => {
  const { world, run } = newServer();
  for (const line of ['--private init --dry-run', '--private init --yes', '--private init'])
    expect((await run(line)).code).toBe(0);
  const settings = await readSettings(world.at(h1).files);
  expect(settings?.domains.rrdp).toBe(name);
});

test('domains from the environment need no --yes', async () => {
  const { run } = newServer({ KRILLMANAGER_DOMAINS: 'rpki.example.net' });
  expect((await run('--private init')).code).toBe(0);
});
