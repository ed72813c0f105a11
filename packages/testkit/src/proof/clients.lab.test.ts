import { afterAll, beforeAll, jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '../lab.ts';
import { describeBalanced } from './balanced-proof.ts';
import { Cluster } from './cluster.ts';
import { testValidators } from './every-validation.ts';
import { describeMixing } from './mixing-proof.ts';
import { rotateLogs } from './rotated-logs.ts';
import { describeServing } from './serving-proof.ts';

const place = { dir: '/var/tmp/krillmanager-lab-clients', net: '10.62.0', net6: 'fd62::' };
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

testValidators(cluster, hosts, ['routinator']);
describeMixing(cluster, hosts);
describeBalanced(cluster, hosts);
describeServing(cluster, hosts);
