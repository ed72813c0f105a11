import { expect, test } from '@jest/globals';
import { agentPort, type ClusterSettings, krillPort, parseIp } from '@krillmanager/core';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { settled } from '../../reconcile/testing/settled-node.ts';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkClosedPorts } from './closed-ports.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const domains = { krill: 'a.example', rrdp: 'a.example', rsync: 'b.example' };

const viewWith = (change: object) => {
  const own = { nodes, domains, krill: { mode: 'own', ca: 'ca' } };
  const settings = { ...settled.localState.settings, ...own, ...change } as ClusterSettings;
  return { localState: { ...settled.localState, settings }, addresses: nodes.slice(0, 1) };
};

interface Case {
  /** The ports of the third server that answer, for each look. */
  readonly polls: readonly (readonly number[])[];
  readonly leadsTo?: readonly string[];
  readonly change?: object;
}

const noRsync = [agentPort, krillPort, 443];
const open = [...noRsync, 873];

async function problemOf({ polls, leadsTo = nodes, change = {} }: Case): Promise<string | null> {
  let nowMs = 0;
  let answering: readonly number[] = [];
  const watch = tryTasks(checkClosedPorts, {
    monotonicMs: () => nowMs,
    network: {
      reaches: async (ip: string, port: number) => ip !== nodes[2] || answering.includes(port),
      resolve: async () => leadsTo,
    },
  });
  for (answering of polls) {
    await watch.poll(viewWith(change));
    nowMs += 300_000;
  }
  return problemIn(watch);
}

test.each<[string, Case]>([
  ['is open', { polls: [open, open] }],
  ['is down', { polls: [[], []] }],
  ['starts', { polls: [[agentPort], open] }],
  ['was closed', { polls: [noRsync, noRsync, open] }],
  ['is behind a balancer', { polls: [noRsync, noRsync], leadsTo: ['192.0.2.1'] }],
  ['was removed', { polls: [noRsync, noRsync], change: { nodes: nodes.slice(0, 2) } }],
  ['is stopped', { polls: [noRsync, noRsync], change: { stopped: true } }],
  ['has no rsync', { polls: [noRsync, noRsync], change: { krill: { mode: 'third-party' } } }],
])('another server that %s is not a problem', async (_what, situation) => {
  expect(await problemOf(situation)).toBeNull();
});

test.each([
  [
    [agentPort, krillPort, 443],
    /^b\.example points clients to 10\.0\.0\.3, whose port 873 does not answer; that server is up.*\[port-closed\]$/,
  ],
  [
    [agentPort, krillPort],
    /^a\.example points .* port 443 does not answer;.*\nb\.example points .* 873/,
  ],
  [[agentPort, 443, 873], /^port 3000 of 10\.0\.0\.3 does not answer: .* publishers/],
])('another server of which only the ports %j answer is a problem', async (ports, problem) => {
  expect(await problemOf({ polls: [ports, ports] })).toMatch(problem);
});
