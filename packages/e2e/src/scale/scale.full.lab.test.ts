import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Publishing } from '../clients/publisher.ts';
import { krillsCodes } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { type Footprint, footprintOf } from './footprint.ts';
import { objectsOf, putRegistry } from './put-registry.ts';

const place = { dir: '/var/tmp/krillmanager-lab-scale', net: '10.67.0', net6: 'fd67::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
/** With both sizes, Krill starts without its last contacts, and pauses between serials. */
const registry = isFull ? { cas: 1000, roas: 7 } : { cas: 110, roas: 14 };
const roasInOneCall = isFull ? 4000 : 1000;
/** In the log of each node. */
const requests = isFull ? 1_000_000 : 100_000;
const timeoutMs = (isFull ? 10 : 4) * minuteMs;
/** The number of payloads that relying parties have at first. */
let served = 0;
/** How long there is one change per second. */
const steadySeconds = isFull ? 600 : 45;

jest.setTimeout(30 * minuteMs);

beforeAll(async () => {
  await cluster.form(hosts);
  await putRegistry(lab, registry);
  await cluster.awaitHealthy('h1', timeoutMs);
}, 60 * minuteMs);

afterAll(() => lab.down());

/** The number of payloads that a relying party finds on each host. */
const validated = () =>
  Promise.all(
    hosts.map(async (host) => (await cluster.validate(host, 'rpki-client', 'rrdp')).vrps.length),
  );
const everywhere = (count: number) =>
  eventually(validated, (all) => all.every((its) => its === count), timeoutMs);

describe(`a registry of ${objectsOf(registry)} objects`, () => {
  test('is served by each node', async () => {
    const least = registry.cas * registry.roas;
    const counts = await eventually(
      // The agent takes the registry's trust anchor at its next look.
      () => cluster.trust('h1').then(validated),
      (all) => new Set(all).size === 1 && Number(all[0]) >= least,
      timeoutMs,
    );
    served = Number(counts[0]);
  });

  test(`takes ${roasInOneCall} ROAs in one call`, async () => {
    const added = Array.from(
      { length: roasInOneCall },
      (_, at) => `A: 10.0.0.${at >> 4}/32 => ${65_000 + (at % 16)}`,
    );
    await lab.sh('h2', 'cat >/root/delta', { stdin: added.join('\n') });
    const delta = ['--ca', 'benchmark-0', '--delta', '/root/delta'];
    const call = cluster.krillc('h2', 'roas', 'update', ...delta);
    // Krill accepts no other connection for many seconds. Its other clients wait for their answers.
    expect(await krillsCodes(lab, 'h3', call)).toEqual(['200']);
    await everywhere(served + added.length);
  });

  test(`shows the last of ${hosts.length * requests} requests`, async () => {
    for (const host of hosts) await lab.sh(host, logRequests);
    // The nodes log requests of their own meanwhile. These must stay below 1 %.
    const tail = 100_000;
    const count = `krillmanager logs nginx --tail=${tail} | grep -c '192.0.2.1 .* rrdp.lab'`;
    expect(Number(await lab.sh('h2', count))).toBeGreaterThan(0.99 * tail);
  });

  test('leaves no more behind than the manual says when it changes every second', async () => {
    const publishing = new Publishing(
      {
        ips: hosts.map((host) => cluster.ip(host)),
        ca: readFileSync(cluster.authority),
        token: await cluster.adminToken(),
      },
      1000,
    );
    await sleep(isFull ? minuteMs : 15_000);
    const [before, published] = [await footprints(), publishing.published];
    await sleep(steadySeconds * 1000);
    const after = await footprints();
    const changes = publishing.published - published;
    await publishing.stop();
    expect(publishing.failures).toEqual([]);
    expect(changes).toBeGreaterThan(0);
    for (const [at, host] of hosts.entries()) {
      const grown = growth(before[at] as Footprint, after[at] as Footprint);
      const exceeded = Object.entries(limits(changes)).filter(([what, limit]) => {
        const value = grown[what as keyof Growth];
        return !(value <= limit);
      });
      expect({ host, grown, exceeded }).toEqual({ host, grown, exceeded: [] });
    }
  });
});

/** Within this second, so that they are newer than all others. */
const logRequests = `now=$(date +%Y-%m-%dT%H:%M:%S)
  line='rrdp.lab "GET /rrdp/notification.xml HTTP/1.1" 200 1234 "validator" 0.000'
  seq -f "192.0.2.1 [$now.%06g+00:00] $line" 0 ${requests - 1} >>${paths.accessLogs}/nginx.log`;

const footprints = () => Promise.all(hosts.map((host) => footprintOf(lab, host)));

type Growth = ReturnType<typeof growth>;

const growth = (before: Footprint, after: Footprint) => ({
  servedMegabytes: after.megabytes.served - before.megabytes.served,
  servedFiles: after.files.served - before.files.served,
  volumeMegabytes: after.megabytes.volume - before.megabytes.volume,
  volumeFiles: after.files.volume - before.files.volume,
  krillFiles: after.files.krill - before.files.krill,
  logMegabytes: after.megabytes.logs - before.megabytes.logs,
  memoryMegabytes: after.megabytes.memory - before.megabytes.memory,
});

/** The limits in the manual, plus one serial and one tree that may have just begun. */
const limits = (changes: number): Growth => ({
  servedMegabytes: 3 * steadySeconds + 40,
  // A tree for rsync has two directories for each CA.
  servedFiles: (steadySeconds / 30 + 1) * (2 * registry.cas + 100),
  volumeMegabytes: 100 + changes / 20,
  volumeFiles: 25 * changes,
  krillFiles: 8 * changes,
  logMegabytes: 20,
  memoryMegabytes: 300,
});
