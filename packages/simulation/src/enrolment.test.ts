import { describe, expect, test } from '@jest/globals';
import { type Enrolment, enrolmentText, type Ip, rootOnly, Secret } from '@krillmanager/core';
import { readTerms } from '@krillmanager/machine/enrolment/enrolment-terms';
import { addresses, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import { joinSecretFile } from './simulated-machine.ts';
import { joinSecret } from './simulated-node.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];
const another = 'another'.repeat(8);

/** @returns the option that names a file with these lines on that server */
async function secretFile(world: FakeWorld, ip: Ip, ...lines: readonly string[]) {
  await world.at(ip).local.write('/root/secrets', lines.join('\n'), rootOnly);
  return '--join-secret-file=/root/secrets';
}

const printedSecret = async (world: FakeWorld, ip: Ip): Promise<string> =>
  (await krillmanager(world, ip, '--slave=1 init --json')).json.joinSecret;

const swarmOf = async (world: FakeWorld, ip = h1): Promise<readonly string[]> =>
  (await world.at(ip).machine.swarm.nodes()).map(({ address }) => address).sort();

/** All that an enrolment or `init` can change on a server. */
const stateOf = async (world: FakeWorld, ip: Ip) => {
  const { named, gluster, storageTls, swarm } = await world.factsAt(ip);
  const files = [...world.at(ip).local.files.keys()].filter((path) => path.startsWith('/var/lib'));
  return { named, gluster, storageTls, swarm, files };
};

const refusedFor = (...messages: readonly string[]) => ({
  findings: messages.map((message) => ({ message: expect.stringContaining(message) })),
});

describe('the bare command of a slave', () => {
  test('prints a secret of its own, and the same one if it is repeated', async () => {
    const world = freshWorld({ nodes: 3 });
    const { stdout, stderr } = await krillmanager(world, h2, '--slave=1 init');
    expect(stdout).toBe(`Slave initialized\nJoin secret: ${await printedSecret(world, h2)}\n`);
    expect(stderr).not.toContain('!');
    expect(await printedSecret(world, h3)).not.toBe(await printedSecret(world, h2));
  });

  test('lets a master with that secret in, and forgets it as a member', async () => {
    const world = freshWorld({ nodes: 3 });
    const secrets = [await printedSecret(world, h3), await printedSecret(world, h2)];
    await initWith(world, [h1, h2, h3], { options: await secretFile(world, h1, ...secrets) });
    expect(await swarmOf(world)).toEqual([h1, h2, h3]);
    expect(await readTerms(world.at(h2).local)).toEqual({ master: null, secret: null });
    expect(await initWith(world, [h1, h2, h3], { lacksJoinSecret: true })).toBe(0);
  });
});

test.each([
  ['no secret', () => [], [h2, h3]],
  ['another secret', () => [another], [h2, h3]],
  ['the secret of only one slave', (ofH2: string) => [ofH2], [h3]],
])('a master with %s changes nothing on any server', async (_what, secretsFor, unproven) => {
  const world = freshWorld({ nodes: 3 });
  const secrets = secretsFor(await printedSecret(world, h2));
  await printedSecret(world, h3);
  const options = secrets.length === 0 ? '--yes' : await secretFile(world, h1, ...secrets);
  const before = await Promise.all([h1, h2, h3].map((ip) => stateOf(world, ip)));
  await expect(
    initWith(world, [h1, h2, h3], { options, lacksJoinSecret: true }),
  ).rejects.toMatchObject(refusedFor(...unproven.map((ip) => `lacks the join secret of ${ip}`)));
  expect(await Promise.all([h1, h2, h3].map((ip) => stateOf(world, ip)))).toEqual(before);
});

test('a master that can get no secret does not wait for its slaves', async () => {
  const world = freshWorld({ nodes: 3 });
  world.at(h3).agentActive = false;
  await expect(initWith(world, [h1, h2, h3], { lacksJoinSecret: true })).rejects.toThrow(
    'this command needs a join secret',
  );
});

describe('a waiting slave', () => {
  /** A request that changes all that a request can change. */
  async function request(world: FakeWorld, secret: Secret) {
    const trust = { serial: 0, tls: false, certificates: {} };
    const pool = { opVersion: null, members: [h1, h2].map((ip) => ({ ip, uuid: `uuid-${ip}` })) };
    const enrolment = JSON.stringify({
      node: h2,
      nodes: [h1, h2],
      trust,
      pool,
    } satisfies Enrolment);
    const text = enrolmentText(enrolment, (await world.factsAt(h2)).storageTls?.certificate);
    return { enrolment, seal: world.portsAt(h1).seal(secret, text) };
  }

  async function obeys(world: FakeWorld, sent: Awaited<ReturnType<typeof request>>, caller = h1) {
    const before = JSON.stringify(await stateOf(world, h2));
    await world.at(h2).enrol(sent, caller);
    return JSON.stringify(await stateOf(world, h2)) !== before;
  }

  test('obeys only a request with its own seal', async () => {
    const world = freshWorld({ nodes: 2 });
    const right = await request(world, joinSecret);
    expect(await obeys(world, { ...right, seal: '' })).toBe(false);
    expect(await obeys(world, await request(world, new Secret(another)))).toBe(false);
    const enrolment = right.enrolment.replace(`"${h1}"`, `"${h3}"`);
    expect(await obeys(world, { ...right, enrolment })).toBe(false);
    expect(await obeys(world, right)).toBe(true);
  });

  test('obeys no request from an earlier wait', async () => {
    const world = freshWorld({ nodes: 2 });
    const recorded = await request(world, joinSecret);
    await krillmanager(world, h2, `--slave=1 --join-secret-file=${joinSecretFile} init`);
    expect(await obeys(world, recorded)).toBe(false);
  });

  test('with --master obeys no other address, and says so to that master', async () => {
    const world = freshWorld({ nodes: 3 });
    const options = `--master=${h3} --join-secret-file=${joinSecretFile}`;
    await krillmanager(world, h2, `--slave=1 ${options} init`);
    await expect(initWith(world, [h1, h2, h3])).rejects.toMatchObject(
      refusedFor(`accepts only the master ${h3}`),
    );
    expect(await obeys(world, await request(world, joinSecret), h1)).toBe(false);
    expect(await obeys(world, await request(world, joinSecret), h3)).toBe(true);
  });

  test('cannot lend its proof to another address', async () => {
    const world = freshWorld({ nodes: 3 });
    const relayed = async (ip: Ip) => ({
      unverified: { ...(await world.factsAt(h2)), addresses: [ip] },
    });
    await expect(
      initWith(world, [h1, h2, h3], {
        replace: ({ agents }) => ({ agents: { ...agents, plainFacts: relayed } }),
      }),
    ).rejects.toMatchObject({
      findings: expect.arrayContaining([
        expect.objectContaining({ message: `this command lacks the join secret of ${h3}` }),
      ]),
    });
  });
});

test.each([
  ['first master', h1, h2],
  ['slave', h2, h1],
])('a removed %s accepts nobody until it is prepared again', async (_what, removed, manager) => {
  const world = await formedWorld(4);
  await initWith(world, [manager, h3, h4]);
  await world.settle();
  const addAgain = () => initWith(world, [manager, h3, h4, removed]);
  await expect(addAgain()).rejects.toMatchObject(refusedFor('does not wait for a master'));
  await krillmanager(world, removed, `--slave=1 --join-secret-file=${joinSecretFile} init`);
  await addAgain();
  expect(await swarmOf(world, manager)).toEqual([h1, h2, h3, h4]);
});

describe('"--slave=1 init" on a node that has joined', () => {
  test('succeeds and keeps its terms, if the options agree with the cluster', async () => {
    const world = await formedWorld(3);
    const run = (options: string) => krillmanager(world, h2, `--slave=1 ${options}`);
    const same = `--master=${h1} --join-secret-file=${joinSecretFile} --wait=60`;
    for (const options of ['init', `${same} init`, `--master=${h3} init`])
      expect(await run(options)).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('Slave initialized: it is already a member'),
      });
    expect((await run('init --json')).json).toEqual({ initialized: true, member: true });
    expect((await run('init --json --dry-run')).json.steps).toEqual([]);
    expect((await readTerms(world.at(h2).local))?.secret?.reveal()).toBe(joinSecret.reveal());
  });

  test('says what differs otherwise', async () => {
    const world = freshWorld({ nodes: 3 });
    const secrets = [joinSecret.reveal(), await printedSecret(world, h3)];
    await initWith(world, [h1, h2, h3], { options: await secretFile(world, h1, ...secrets) });
    for (const [ip, options, difference] of [
      [h2, '--master=192.0.2.9', '--master=192.0.2.9 is none of its other nodes'],
      [h2, `--master=${h2}`, 'none of its other nodes'],
      [h2, await secretFile(world, h2, another), 'joined with another secret'],
      [h3, await secretFile(world, h3, another), 'joined without --join-secret-file'],
      [h1, '--dry-run', 'it is its master'],
    ] as const)
      await expect(krillmanager(world, ip, `--slave=1 ${options} init`)).rejects.toMatchObject({
        exitCode: 1,
        message: expect.stringContaining(difference),
      });
  });
});
