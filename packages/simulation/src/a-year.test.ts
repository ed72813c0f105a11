import { serialize } from 'node:v8';
import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import {
  dayMs,
  type Fault,
  hourMs,
  minuteMs,
  onVolume,
  paths,
  usualSettings,
} from '@krillmanager/core';
import { lackingCa } from '@krillmanager/core/testing/ca-audit';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [h1, h2, h3] = addresses(3) as unknown as [Ip, Ip, Ip];

/** The bytes of all files, on the volume and on each server. */
const storedBytes = ({ nodes }: FakeWorld): number =>
  serialize(nodes.map(({ local, mount }) => [local.files, mount.tree?.files])).length;

test('in a year, the agents renew, back up, audit, hold and compare, and nothing keeps growing', async () => {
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
    if (day === 41) await loseRoa(world);
    if (day === 61) await removeManyRoas(world);
    if (day === 81) world.at(h2).ownBrick.corruptFiles.add(onVolume.settings);
    if (day === 83) expect(world.at(h2).ownBrick.corruptFiles.size).toBe(0);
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
  // Each step has eight hours without an audit. An agent reads the new one at its next observation.
  expect(await faultsAfter(world, 10_000)).toEqual([]);
});

/** Looks every 10 s, as the agents do. @returns the fault codes at the end */
async function faultsAfter(world: FakeWorld, ms: number): Promise<readonly string[]> {
  for (let passed = 0; passed < ms; passed += 10_000) await world.pass(10_000);
  const { faults } = (await krillmanager(world, h1, 'status --json')).json;
  return faults.map(({ code }: Fault) => code);
}

async function loseRoa(world: FakeWorld): Promise<void> {
  world.krill.audited = [lackingCa('ca', 'object', '192.0.2.0/24 => 64496')];
  expect(await faultsAfter(world, 20 * minuteMs)).toEqual([expect.stringMatching(/^roas?-/)]);
  world.krill.audited = [];
  expect(await faultsAfter(world, 3 * minuteMs)).toEqual([]);
}

/** A new ROA waits behind the removal, so the hold ends after `hold.maxDelayMinutes`. */
async function removeManyRoas(world: FakeWorld): Promise<void> {
  const review = { isHarmless: false, losses: [], points: [], example: null, waiting: 1 };
  world.krill.removal = { serial: 2, review };
  expect(await faultsAfter(world, 25 * minuteMs)).toEqual(['update-held']);
  expect(await faultsAfter(world, 6 * minuteMs)).toEqual([]);
  for (const { serving } of world.nodes)
    expect(await serving.files.rrdp()).toMatchObject({ serial: 2 });
}
