import { type RequestOptions, request } from 'node:https';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { type Ip, type KeyPair, parseIp } from '@krillmanager/core';
import type { MajorityRecord } from '@krillmanager/krill-locks/majority';
import {
  type ClusterPort,
  dial,
  openClusterPort,
} from '@krillmanager/peers/cluster-port/cluster-port';
import type { Identity } from '@krillmanager/peers/cluster-port/identity';
import { identityOf } from '@krillmanager/peers/testing/identity-of';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { newPeerTable } from '../peer-table.ts';
import { startHeartbeats } from './heartbeats.ts';

const [first, second, stranger] = ['127.0.0.1', '127.0.0.2', '127.0.0.3'].map(parseIp) as [
  Ip,
  Ip,
  Ip,
];
const state = { volume: true, majority: false, manager: true };
let scratch: string;
let tlsCa: KeyPair;
let identities: readonly Identity[];
let server: ClusterPort;
let port: number;

beforeAll(async () => {
  scratch = temporaryDirectory();
  tlsCa = await opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
  identities = await Promise.all(
    [first, second, stranger].map((ip) => identityOf(ip, tlsCa, scratch)),
  );
  server = await openAt(first, identities[0] as Identity);
  port = server.port;
});
afterAll(() => {
  server.close();
});

const openAt = (self: Ip, identity: Identity, at = 0): Promise<ClusterPort> =>
  openClusterPort({
    self,
    port: at,
    identity,
    isNode: (ip) => ip === first || ip === second,
    membership: () => ({ cluster: null, nodes: [first] }),
    state: () => state,
    routes: { '/hello': async (query, to) => void to.end(`hello ${query.get('who')}`) },
  });

/** The port's answer, or the reason for its failure. */
const ask = (options: RequestOptions, path = '/hello?who=you'): Promise<string> =>
  new Promise((resolve) => {
    const asked = request({ ...options, path }, (answer) => {
      answer.setEncoding('utf8').on('data', resolve);
    });
    asked.once('error', ({ message }) => resolve(`refused: ${message}`)).end();
  });

const from = (self: Ip, identity: Identity | undefined): RequestOptions =>
  dial({ self, peer: first, port, identity: identity as Identity });

describe('the cluster port', () => {
  test('answers a node of the cluster', async () => {
    expect(await ask(from(second, identities[1]))).toBe('hello you');
  });

  test('survives a request without a valid path', async () => {
    expect(await ask(from(second, identities[1]), '//')).toContain('Invalid URL');
    expect(await ask(from(second, identities[1]))).toBe('hello you');
  });

  test.each<[string, () => Promise<RequestOptions>]>([
    ['who shows nothing', async () => ({ host: first, port, ca: tlsCa.certificate })],
    ["another node's certificate", async () => from(second, identities[0])],
    [
      'the certificate of another authority',
      async () => {
        const other = await opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
        const identity = await identityOf(second, other, scratch);
        return from(second, { ...identity, tlsCa: tlsCa.certificate });
      },
    ],
    [
      "the public server's certificate",
      async () => {
        const names = ['krill.lab', second];
        const pair = await opensslCertificates({ scratch }).server(tlsCa, names, 90);
        return from(second, { ...pair, tlsCa: tlsCa.certificate });
      },
    ],
  ])('does not answer %s', async (_who, options) => {
    expect(await ask(await options())).toMatch(/^refused/);
  });

  test('a server with the certificate of another node gets no request', async () => {
    const impostors = [
      await opensslCertificates({ scratch }).server(tlsCa, [second], 90),
      identities[2] as Identity,
    ];
    for (const pair of impostors) {
      const at = await openAt(second, { ...pair, tlsCa: tlsCa.certificate });
      const { port: there } = at;
      const identity = identities[0] as Identity;
      expect(await ask(dial({ self: first, peer: second, port: there, identity }))).toBe(
        'refused: what answers at 127.0.0.2 is not the agent of that node',
      );
      at.close();
    }
  });
});

describe('heartbeats', () => {
  test('see a node while it runs and after it is back; a gap restarts the count', async () => {
    const output: string[] = [];
    const records: MajorityRecord[] = [];
    let other = await openAt(first, identities[0] as Identity);
    const { port: there } = other;
    const identity = identities[1] as Identity;
    // Time passes only with an answer or an attempt to connect, so a busy machine causes no gap.
    let nowMs = 0;
    using _wallClock = jest.spyOn(Date, 'now').mockReturnValue(Date.UTC(2027, 0));
    const peerTable = newPeerTable();
    const heartbeats = startHeartbeats({
      peerTable,
      dialer: (peer) => {
        nowMs += 1000;
        return dial({ self: second, peer, port: there, identity });
      },
      monotonicMs: () => nowMs,
      layout: () => ({ self: second, bricks: null }),
      majority: (record) => {
        nowMs += 500;
        records.push(record);
      },
      log: (line) => output.push(line),
    });
    heartbeats.setOthers([first]);
    await waitUntil(() => heartbeats.seesMajority() && records.length > 3);
    expect(peerTable.heartbeats.of(first)?.value).toMatchObject({ state });
    expect(peerTable.heartbeats.of(first)?.value.skewMs).toBe(0);
    expect(new Set(records.map(({ since }) => since)).size).toBe(1);
    other.close();
    await waitUntil(() => !heartbeats.seesMajority() && output.length === 2);
    expect(heartbeats.isCutOff()).toBe(false);
    nowMs += 15_000;
    expect(heartbeats.isCutOff()).toBe(true);
    other = await openAt(first, identities[0] as Identity, there);
    await waitUntil(() => heartbeats.seesMajority() && output.length === 3);
    expect(heartbeats.isCutOff()).toBe(false);
    expect(records.at(-1)?.since).toBeGreaterThan(records[0]?.seenAt ?? 0);
    expect(output.map((line) => line.split(':')[0])).toEqual([
      '127.0.0.1 is seen',
      '127.0.0.1 is not seen any more',
      '127.0.0.1 is seen',
    ]);
    heartbeats.close();
    expect(peerTable.heartbeats.of(first)).toBeUndefined();
    other.close();
  });
});

test('a former member gets the membership in place of a route, and no heartbeats', async () => {
  const dialer = dial({
    self: stranger,
    peer: first,
    port,
    identity: identities[2] as Identity,
  });
  expect(JSON.parse(await ask(dialer))).toEqual({ cluster: null, nodes: [first] });
  const headers = { connection: 'Upgrade', upgrade: 'krillmanager-heartbeat' };
  expect(await ask({ ...dialer, headers })).toMatch(/^refused/);
});
