import { afterAll, beforeAll, jest } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { testValidators } from '../clients/every-validation.ts';
import { Cluster } from '../harness/cluster.ts';
import { rotateLogs } from '../harness/rotated-logs.ts';
import { describeBalanced } from './balancer-tests.ts';
import { describeMixing } from './mixing-tests.ts';
import { describeServing } from './serving-tests.ts';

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
