import { afterAll, beforeAll, jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { Cluster } from '../harness/cluster.ts';
import { rotateLogs } from '../harness/rotated-logs.ts';
import { describeHarmlessUpdate } from './harmless-update.ts';
import { describeHeldUpdate } from './held-update.ts';
import { describeRoasFromFile } from './roas-from-file.ts';

const place = { dir: '/var/tmp/krillmanager-lab-hold', net: '10.71.0', net6: 'fd71::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

jest.setTimeout(5 * minuteMs);

beforeAll(async () => {
  await lab.down();
  await cluster.quickstart();
  // Every server is in this state from its second day on.
  await rotateLogs(cluster, hosts);
}, 40 * minuteMs);

afterAll(() => lab.down());

describeRoasFromFile(cluster);
describeHeldUpdate(cluster);
describeHarmlessUpdate(cluster, hosts);
