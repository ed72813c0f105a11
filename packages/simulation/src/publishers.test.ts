import { expect, test } from '@jest/globals';
import { hourMs, minuteMs, onVolume, type Publisher, rootOnly } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { krillmanager } from './run-command.ts';
import { simulatedMachine } from './simulated-machine.ts';

const [ip] = addresses(1);

async function hostingCluster(members: number) {
  const world = await formedWorld(1);
  const { files, clock } = simulatedMachine(world, ip, {}, async () => 0).machine;
  const atMs = clock.now();
  /** Its manifest's times are in hours from now. */
  const publisher = (name: string, from = -1, to = 23): Publisher => {
    const [issuedAtMs, expiresAtMs] = [atMs + from * hourMs, atMs + to * hourMs];
    const manifests = { issuedAtMs, expiresAtMs, validUntilMs: expiresAtMs };
    return { name, origin: 'remote', objects: 9, bytes: 18_000, manifests, refusal: null };
  };
  const publishers = [
    ...Array.from({ length: members }, (_, n) => publisher(`member-${n}`)),
    ...Array.from({ length: 8 }, (_, n) => publisher(`gone-${n}`, -48, -24)),
    publisher('short-lived', -3, 3),
    publisher('late', -22, 2),
    publisher('early', 24, 48),
    { ...publisher('new'), objects: 0, bytes: 0, manifests: null },
    { ...publisher('odd'), refusal: 'rsync://h/repo/odd/.a\u001b begins with a dot' },
    { ...publisher('removed'), removedAtMs: atMs },
  ];
  await files.write(
    onVolume.publisherList,
    JSON.stringify({ session: 's', serial: 7, atMs, publishers }),
    rootOnly,
  );
  return { world, files, run: (line: string) => krillmanager(world, ip, line) };
}

test(
  'it lists 38,000 publishers, those with problems first',
  async () => {
    const { run } = await hostingCluster(38_000);
    const { code, stdout } = await run('publishers');
    const lines = stdout.trimEnd().split('\n');
    expect(lines.slice(1, 5).map((line) => line.split(' ').at(-1))).toEqual([
      'odd',
      'early',
      'late',
      'gone-0',
    ]);
    expect([code, lines.at(-1)]).toEqual([
      0,
      '38013 publishers at serial 7, 1 refused, 1 premature, 1 expiring, 8 expired, 1 empty, 38001 current',
    ]);
  },
  minuteMs,
);

test('it shows one publisher, and what to do', async () => {
  const { run } = await hostingCluster(1);
  expect((await run('publishers odd')).stdout).toContain('.a  begins with a dot\nask its operator');
  expect((await run('publishers new --json')).json.publishers).toMatchObject([
    { name: 'new', state: 'empty', own: false, objects: 0, expiresAt: null },
  ]);
  await expect(run('publishers removed')).rejects.toThrow('there is no publisher removed');
});

test('status names them, and stays healthy', async () => {
  const { world, run } = await hostingCluster(1);
  await world.pass(2 * minuteMs);
  const { code, stdout } = await run('status');
  expect(code).toBe(0);
  expect(stdout).toMatch(
    /early is not valid before.*\n.*late expires at.*\n.*gone-0 expired.*gone-5 and 2 more/,
  );
  expect(stdout).not.toContain('krillc issues');
});

test('an old or damaged list is not taken for the present state', async () => {
  const { world, files, run } = await hostingCluster(1);
  await world.pass(20 * minuteMs);
  expect(await run('publishers --json')).toMatchObject({ code: 1, json: { outdated: true } });
  expect((await run('status')).stdout).not.toContain('gone-0');
  await files.write(onVolume.publisherList, '{}', rootOnly);
  await expect(run('publishers')).rejects.toThrow('the publishers are not known');
});
