import { expect, test } from '@jest/globals';
import { describeFault, usualSettings } from '@krillmanager/core';
import type { ForeignFirewalls } from '@krillmanager/host';
import { h2, settings, settledView } from '@krillmanager/tasks/testing/settled-view';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkBlockedClients } from './blocked-clients.ts';

const dport = { payload: { protocol: 'tcp', field: 'dport' } };

/** A chain that drops all but these ports. */
const admitting = (ports: readonly number[], left: object = dport) =>
  ({
    server: { addresses: [h2], interfaces: ['eth0'] },
    chains: [
      {
        ...{ title: 'inet filter input', family: 'inet', name: 'input', policy: 'drop' },
        chains: new Map([
          ['input', [[{ match: { op: '==', left, right: ports } }, { accept: null }]]],
        ]),
        sets: new Map(),
        hasDnat: false,
        hasNotrack: false,
      },
    ],
  }) as ForeignFirewalls;

function node(firewalls: ForeignFirewalls | Error, change: object = {}) {
  const scene = { firewalls, reads: 0 };
  const tried = tryTasks(checkBlockedClients, {
    firewall: {
      readForeign: async () => {
        scene.reads += 1;
        if (scene.firewalls instanceof Error) throw scene.firewalls;
        return scene.firewalls;
      },
    },
  });
  const localState = {
    ...settledView.localState,
    settings: { ...settings, krill: { mode: 'own' }, ...change },
  };
  /** The agent's loop rests for 10 s. */
  const pass = async (seconds: number) => {
    for (let left = seconds; left > 0; left -= 10) await tried.after(10_000, { localState });
    return { faults: tried.faults.map(describeFault), notes: tried.notes };
  };
  return { scene, pass };
}

const nothing = { faults: [], notes: [] };

test('a firewall that admits no clients is a fault within a minute, until it is opened', async () => {
  const { scene, pass } = node(admitting([443, 873]));
  expect(await pass(10)).toEqual(nothing);
  scene.firewalls = admitting([22]);
  expect(await pass(60)).toEqual({
    faults: [
      'its firewall (chain inet filter input) admits no clients to 443/tcp 873/tcp; open the ports in that firewall. For ufw or firewalld, run "open-cluster-ports --peers 10.55.0.1,10.55.0.2" on that server',
    ],
    notes: [],
  });
  scene.firewalls = admitting([443, 873]);
  expect(await pass(50)).toEqual(nothing);
});

test('one that is just being loaded is no finding, and a healthy one is read rarely', async () => {
  const { scene, pass } = node(admitting([]));
  expect(await pass(10)).toEqual(nothing);
  scene.firewalls = admitting([443, 873]);
  expect(await pass(10)).toEqual(nothing);
  await pass(500);
  expect(scene.reads).toBe(12);
});

test.each([
  ['rsync alone is closed', admitting([443]), /admits no clients to 873\/tcp; open/],
  [
    'a rule is unclear',
    admitting([1], { meta: { key: 'mark' } }),
    /input\) may keep .* 443\/tcp 873/,
  ],
  ['the rules cannot be read', new Error('nft: exit 1'), /is not checked: nft: exit 1/],
])('it is only a note if %s', async (_, firewalls, note) => {
  expect(await node(firewalls).pass(120)).toEqual({
    faults: [],
    notes: [expect.stringMatching(note)],
  });
});

const access = { ...usualSettings.access, balancers: ['192.0.2.7'] };

test.each([
  ['a balancer has PROXY protocol', [9443, 873], { access }],
  ['a tunnel ends on the node', [873], { access: { ...access, balancers: ['127.0.0.1'] } }],
  ['a proxy on the node has port 443', [443, 873], { ports: { https: 8443, rsync: 873 } }],
  ['the repository is elsewhere', [], { krill: { mode: 'third-party' } }],
  ['the services have other ports', [8443, 8873], { ports: { https: 8443, rsync: 8873 } }],
  ['the cluster is stopped', [], { stopped: true }],
])('nothing is reported if %s', async (_, ports, change) => {
  expect(await node(admitting(ports), change).pass(120)).toEqual(nothing);
});

test("RRDP's own port counts, and that of balancers only if there are any", async () => {
  const uris = { ...usualSettings.uris, rrdpPort: 8443 };
  const { faults } = await node(admitting([443, 873, 9443]), { uris }).pass(120);
  expect(faults).toEqual([expect.stringContaining('no clients to 8443/tcp;')]);
});
