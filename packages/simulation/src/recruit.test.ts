import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readTerms, writeTerms } from '@krillmanager/agent/machine/recruitment';
import { type Ip, Secret } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1, h2, h3] = addresses(3) as unknown as [Ip, Ip, Ip];
const [ours, another] = [new Secret('ours'.repeat(8)), new Secret('another'.repeat(8))];

/** Three servers. Two of them accept only a master with our secret and this address. */
async function guarded(master: Ip | null = h1): Promise<FakeWorld> {
  const world = freshWorld({ nodes: 3 });
  for (const ip of [h2, h3]) await writeTerms(world.at(ip).local, { master, secret: ours });
  return world;
}

async function init(world: FakeWorld, secret?: Secret, conditions: Conditions = {}) {
  const directory = temporaryDirectory();
  const file = join(directory, 'secret');
  await writeFile(file, secret?.reveal() ?? '', { mode: 0o600 });
  const options = secret === undefined ? '--yes' : `--join-secret-file=${file}`;
  await initWith(world, [h1, h2, h3], { options, ...conditions }).finally(() =>
    rm(directory, { recursive: true }),
  );
}

/** A master that does not look at the terms of new servers. */
const careless: Conditions = {
  replace: ({ agents }) => ({
    agents: {
      ...agents,
      plainFacts: async (ip) => {
        const facts = (await agents.plainFacts(ip))?.unverified;
        return facts ? { unverified: { ...facts, recruit: { master: null, proof: null } } } : null;
      },
    },
  }),
};

const swarmOf = async (world: FakeWorld): Promise<readonly string[]> =>
  (await world.at(h1).machine.swarm.nodes()).map(({ address }) => address).sort();

describe('a slave with a join secret', () => {
  test('is taken in by a master that knows it', async () => {
    const world = await guarded();
    await init(world, ours);
    expect(await swarmOf(world)).toEqual([h1, h2, h3]);
  });

  test.each([
    ['that has none', undefined],
    ['that has another', another],
  ])('keeps nothing of a master %s, until it has the right one', async (_what, secret) => {
    const world = await guarded();
    await expect(init(world, secret)).rejects.toThrow('not ready');
    expect((await world.factsAt(h1)).swarm.state).toBe('inactive');
    await expect(init(world, secret, careless)).rejects.toThrow('to take the list of keys');
    await expect(world.at(h1).machine.pool.probe(h2)).rejects.toThrow('not connected');
    expect((await world.factsAt(h2)).cluster).toBeNull();
    await init(world, ours);
    expect(await swarmOf(world)).toEqual([h1, h2, h3]);
  });
});

describe('"--slave=1 init" on a node that has joined', () => {
  const withSecret = async (secret: Secret): Promise<string> => {
    const file = join(temporaryDirectory(), 'secret');
    await writeFile(file, secret.reveal(), { mode: 0o600 });
    return `--join-secret-file=${file}`;
  };

  test('succeeds and keeps its terms, if the options agree with the cluster', async () => {
    const world = await guarded();
    await init(world, ours);
    const run = (options: string) => krillmanager(world, h2, `--slave=1 ${options}`);
    const same = `--master=${h1} ${await withSecret(ours)} --wait=60`;
    for (const options of ['init', `${same} init`, `--master=${h3} init`])
      expect(await run(options)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('Slave initialized: it is already a member'),
      });
    expect((await run('init --json')).json).toEqual({ initialized: true, member: true });
    expect((await run('init --json --dry-run')).json.steps).toEqual([]);
    const terms = await readTerms(world.at(h2).local);
    expect([terms?.master, terms?.secret?.reveal()]).toEqual([h1, ours.reveal()]);
  });

  test('says what differs otherwise', async () => {
    const world = await guarded();
    await writeTerms(world.at(h3).local, { master: null, secret: null });
    await init(world, ours);
    for (const [ip, options, difference] of [
      [h2, '--master=192.0.2.9', '--master=192.0.2.9 is none of its other nodes'],
      [h2, `--master=${h2}`, 'none of its other nodes'],
      [h2, await withSecret(another), 'joined with another secret'],
      [h3, await withSecret(ours), 'joined without --join-secret-file'],
      [h1, '--dry-run', 'it is its master'],
    ] as const)
      await expect(krillmanager(world, ip, `--slave=1 ${options} init`)).rejects.toMatchObject({
        exitCode: 1,
        message: expect.stringContaining(difference),
      });
  });
});

test('a slave that waits for another master refuses this one', async () => {
  const world = await guarded(h3);
  await expect(init(world, ours)).rejects.toMatchObject({
    findings: [h2, h3].map(() => ({
      message: expect.stringContaining(`accepts only the master ${h3}`),
    })),
  });
  await expect(init(world, ours, careless)).rejects.toThrow();
  expect(await world.factsAt(h2)).toMatchObject({ cluster: null, swarm: { state: 'inactive' } });
});

test('a slave without a join secret obeys the first master only', async () => {
  const world = freshWorld({ nodes: 3 });
  const offer = async (master: Ip, serial: number) => {
    const certificates = {
      [master]: [],
      [h2]: [String((await world.factsAt(h2)).storageTls?.certificate)],
    };
    const facts = await world
      .at(h2)
      .offerTrust({ trust: { serial, tls: true, certificates } }, master);
    return facts.storageTls?.serial;
  };
  expect([await offer(h1, 1), await offer(h3, 2), await offer(h1, 3)]).toEqual([1, 1, 3]);
  await world.at(h2).storageTls.close();
  expect(await offer(h3, 2)).toBe(2);
});

test.each([
  [
    'a text that is no certificate',
    (own: string) => ({ [h1]: ['-----BEGIN PRIVATE KEY-----'], [h2]: [own] }),
  ],
  ['a name for an address', (own: string) => ({ '../etc': [], [h2]: [own] })],
  ['no certificate of the slave', () => ({ [h1]: [] })],
])('a slave takes no list with %s', async (_what, listOf) => {
  const world = freshWorld({ nodes: 3 });
  const certificates = listOf(String((await world.factsAt(h2)).storageTls?.certificate));
  const facts = await world
    .at(h2)
    .offerTrust({ trust: { serial: 1, tls: false, certificates } }, h1);
  expect(facts.storageTls).toMatchObject({ isOn: true, serial: null });
});
