import { rm } from 'node:fs/promises';
import { basename } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import {
  nodeCertificates,
  opensslCertificates,
} from '@krillmanager/tls/certificates/openssl-certificates';
import { pino } from 'pino';
import { settled } from '../reconcile/testing/settled-node.ts';
import type { View } from '../reconcile/view.ts';
import { keepLink } from '../tasks/all-subjects.ts';
import { clusterLink, type LinkPorts } from './cluster-link.ts';

/** TEST-NET-1: no machine has this address. */
const self = parseIp('192.0.2.1');

test('a node that cannot open its port reports that, because Krill cannot run there', async () => {
  const scratch = temporaryDirectory();
  const tlsCa = await opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
  const certificates = nodeCertificates(scratch);
  const key = await certificates.newKey();
  const request = await certificates.request(key, self);
  const files: Readonly<Record<string, string>> = {
    'key.pem': key.reveal(),
    'certificate.pem': await certificates.sign(tlsCa, request, self, 90),
    'authority.pem': tlsCa.certificate,
  };
  await rm(scratch, { recursive: true });
  const local = { read: async (path: string) => files[basename(path)] ?? null };
  const ports = {
    local,
    clock: { now: Date.now },
    logger: pino({ enabled: false }),
  } as unknown as LinkPorts;
  const { follow } = clusterLink(ports);
  const link = tryTasks(keepLink, { link: { follow: (view: View) => follow(view, {}) } });
  expect(problemIn(link)).toBeNull();
  const settings = { nodes: [self] };
  const view = { ...settled, addresses: [self], volume: null } as unknown as View;
  await link.poll({
    ...view,
    localState: { ...view.localState, settings } as unknown as View['localState'],
  });
  expect(problemIn(link)).toMatch(/^cluster port: .*EADDRNOTAVAIL/);
  await link.poll({ ...view, localState: { ...view.localState, settings: null } });
  expect(problemIn(link)).toBeNull();
});
