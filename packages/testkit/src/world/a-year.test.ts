import { serialize } from 'node:v8';
import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { dayMs, hourMs, paths, usualSettings } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [h1, h2, h3] = addresses(3) as unknown as [Ip, Ip, Ip];

/** The bytes of all files, on the volume and on each server. */
const storedBytes = ({ nodes }: FakeWorld): number =>
  serialize(nodes.map(({ local, mount }) => [local.files, mount.tree?.files])).length;

test('in a year, certificates are renewed, backups rotate, and nothing keeps growing', async () => {
  const world = await formedWorld(3);
  const { certificates, clock } = world.portsAt(h1);
  const sizes: number[] = [];
  for (let day = 1; day <= 365; day += 1) {
    for (const _ of [1, 2, 3]) await world.pass(8 * hourMs);
    // The agents restart in turn, as with upgrades and reboots.
    if (day % 10 === 0) world.nodes[day % 3]?.endAgent();
    for (const { local } of world.nodes) {
      const pem = (await local.read(`${paths.serving}/tls/server.pem`)) ?? '';
      expect((await certificates.inspect(pem)).notAfterMs).toBeGreaterThan(
        clock.now() + 28 * dayMs,
      );
    }
    if (day === 125 || day === 365) sizes.push(storedBytes(world));
  }
  const log = world.nodes.flatMap((node) => node.log);
  expect(log.filter((line) => line.startsWith('!'))).toEqual([]);
  expect(log.filter((line) => line.startsWith('renewed: certificate'))).toHaveLength(6);
  const kept = await Promise.all([h1, h2, h3].map((ip) => world.at(ip).local.list(paths.backups)));
  const { keep } = usualSettings.backup;
  expect(kept.map(({ length }) => length)).toEqual([keep, keep, 0]);
  expect(log.filter((line) => line.startsWith('backup made')).length).toBeGreaterThan(2 * 355);
  const compared = JSON.parse(
    (await world.at(h1).local.read(`${paths.local}/compared.json`)) ?? '',
  );
  expect(clock.now() - compared.atMs).toBeLessThanOrEqual(dayMs);
  expect(sizes[1]).toBeLessThan(1.02 * Number(sizes[0]));
  expect((await krillmanager(world, h1, 'status --json')).json.faults).toEqual([]);
});
