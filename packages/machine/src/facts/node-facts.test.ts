import { expect, test } from '@jest/globals';
import {
  clusterPort,
  krillPort,
  nginxHealthPort,
  proofText,
  type Secret,
  swarmPorts,
  usualSettings,
} from '@krillmanager/core';
import { MissingProgramError } from '@krillmanager/host';
import { type FactSources, nodeFacts } from './node-facts.ts';

const all = Object.values(usualSettings.ports);
const parts = [...all, krillPort, nginxHealthPort];
const listening = [22, ...parts, clusterPort, ...swarmPorts];

const machine = { hostname: 'h2', addresses: [], clockMs: 7 };

interface Node {
  /** Null: Docker does not answer. */
  readonly running?: readonly string[] | null;
  readonly swarm?: string;
  readonly cluster?: string;
  /** What `init --slave=1` stored. */
  readonly terms?: { readonly master: string | null; readonly secret: string | null };
  readonly serving?: object;
  readonly peers?: () => Promise<readonly never[]>;
}

async function factsOf(node: Node) {
  const {
    running = [],
    swarm = 'inactive',
    cluster,
    terms,
    serving,
    peers = async () => [],
  } = node;
  const absent = async () => null;
  const list = async () => {
    if (running === null) throw new Error('Docker does not answer');
    return running.map((name) => ({ name, running: true }));
  };
  const files: Readonly<Record<string, object | undefined>> = {
    'cluster.json': cluster === undefined ? undefined : { id: cluster, epoch: 1 },
    'recruit.json': terms,
    'serving.json': serving,
  };
  const read = async (path: string) => {
    const found = files[path.split('/').at(-1) ?? ''];
    return found === undefined ? null : JSON.stringify(found);
  };
  const sources = {
    ports: {
      containers: { list, singletons: async () => [], info: absent },
      swarm: { membership: async () => ({ clusterId: null, state: swarm }) },
      pool: { peers, version: absent },
      storageTls: { facts: async () => null },
      glusterd: { family: absent, uuid: absent, opVersion: absent, hasFailed: absent },
      local: { read },
      seal: (secret: Secret, text: string) => `${secret.reveal()} sealed ${text}`,
    },
    release: 'r1',
    listening: async () => listening,
    machine: async () => machine,
  };
  return nodeFacts(sources as unknown as FactSources);
}

/** The ports that the node reports as taken. All that it could need are in use, and one more. */
const takenOn = async (node: Node) => (await factsOf(node)).takenPorts;

const without = (...ours: readonly number[]) => listening.filter((port) => !ours.includes(port));

test.each<readonly [string, Node, readonly number[]]>([
  ['nothing of ours runs', {}, listening],
  ['all parts run', { running: ['nginx', 'rsyncd', 'krill'] }, without(...parts)],
  ['rsyncd runs', { running: ['rsyncd'] }, without(usualSettings.ports.rsync)],
  ['it is in a Swarm', { swarm: 'active' }, without(...swarmPorts)],
  ['it is joining one', { swarm: 'pending' }, without(...swarmPorts)],
  ['Docker does not say what runs', { running: null }, []],
  ['its agent is in a cluster', { cluster: 'c1' }, without(clusterPort)],
])('ports of others while %s', async (_what, node, taken) => {
  expect(await takenOn(node)).toEqual(taken);
});

const terms = { master: '10.0.0.1', secret: 's' };
const sealed = { master: '10.0.0.1', proof: `s sealed ${proofText(machine)}` };

test.each<readonly [string, Node, object | undefined]>([
  ['nobody', {}, undefined],
  ['nobody, if 1.6.0 has stored no secret', { terms: { ...terms, secret: null } }, undefined],
  ['one master with a secret', { terms }, sealed],
  ['nobody, once it is a member', { terms, cluster: 'c1' }, undefined],
])('a server that waits for %s says so, and never its secret', async (_what, node, recruit) => {
  expect((await factsOf(node)).recruit).toEqual(recruit);
});

test.each([
  [new MissingProgramError('gluster'), true],
  [new Error('Connection failed'), undefined],
])('a missing gluster is told from a silent glusterd, case %#', async (error, expected) => {
  const { gluster, lacksGluster } = await factsOf({ peers: () => Promise.reject(error) });
  expect([gluster, lacksGluster]).toEqual([null, expected]);
});
