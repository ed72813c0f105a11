import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { everyValidation } from '../clients/every-validation.ts';
import { Cluster } from '../harness/cluster.ts';
import { labBase } from '../harness/lab-base.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-debian13', net: '10.78.0', net6: 'fd78::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const roas = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  lab.base = await labBase('trixie');
  await cluster.form(hosts);
}, 30 * minuteMs);

afterAll(() => lab.down());

describe('a cluster of Debian 13 hosts', () => {
  test('serves validators over both transports, from every node', async () => {
    expect(await lab.exec('h1', ['cat', '/etc/debian_version'])).toMatch(/^13\./);
    // Krill is initialised before its CAs have published all their objects.
    const inH1 = () => cluster.vrpsOn('h1');
    await eventually(inH1, (vrps) => vrps.length === roas, 3 * minuteMs);
    for (const host of hosts) await cluster.rsyncFollows(host);
    const wanted = everyValidation(hosts).filter(
      ({ host, name }) => isFull || host === 'h3' || name === 'rpki-client',
    );
    for (const { host, name, transport } of wanted) {
      const { vrps, log } = await cluster.validate(host, name, transport);
      expect({ name, count: vrps.length, log }).toEqual({ name, count: roas, log });
    }
  });

  test('is well again after a reboot and a power cut', async () => {
    await lab.reboot('h2');
    await cluster.awaitHealthy();
    await lab.kill('h3');
    await lab.boot('h3');
    await cluster.awaitHealthy();
  });
});
