import { describe, expect, test } from '@jest/globals';
import type { PeerReport, WitnessReport } from '@krillmanager/core';
import {
  agentReports,
  glusterdPort,
  hourMs,
  minuteMs,
  paths,
  usualSettings,
} from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { loadKrillSeen, noteRevert, recordKrillSeen, reportLastSeen } from './krill-seen.ts';
import { askWitnesses } from './witnesses.ts';

/** Servers with the agent's real tasks. Each has its own clocks, and loses its reports at a boot. */
async function clusterOf(...names: readonly string[]) {
  const world = { nowMs: 1000 * hourMs, runsKrill: true, hasVolume: true };
  const boot = () => ({
    files: new Map<string, string>(),
    upMs: 0,
    behindMs: 0,
    isUp: true,
    runsGluster: true,
    exchangeStamps: () => ({ hasSilentPeer: false }),
    answer: (report: PeerReport): object => report,
  });
  const startAgent = async (server: ReturnType<typeof boot>) => {
    const agent = tryTasks((ports) => [...recordKrillSeen(ports), askWitnesses(ports)], {
      clock: { now: () => world.nowMs - server.behindMs },
      monotonicMs: () => server.upMs,
      agents: {
        status: async () => ({ parts: [{ name: 'krill', running: true, healthy: true }] }) as never,
      },
      local: {
        read: async (path) => server.files.get(path) ?? null,
        write: async (path, text) => void server.files.set(path, String(text)),
        remove: async (path) => void server.files.delete(path),
      },
      network: {
        answers: async (ip: string, port: number) =>
          port === glusterdPort ? node(ip).server.runsGluster : world.runsKrill,
      },
      peers: {
        report: async (ip: string) => {
          const peer = node(ip);
          const report = reportLastSeen(peer.agent.ports.state.krillLastSeen, peer.server.upMs);
          return peer.server.isUp ? peer.server.answer(report) : null;
        },
      },
      reverts: { check: async () => server.exchangeStamps() },
    });
    await loadKrillSeen(agent.ports);
    return { server, agent };
  };
  type Node = Awaited<ReturnType<typeof startAgent>>;
  const nodes = new Map<string, Node>();
  const node = (name: string): Node => nodes.get(name) as Node;
  const localState = { settings: { ...usualSettings, krill: {}, nodes: names } };
  /** Time passes, and then each agent looks at its node. */
  const pass = async (ms = 10_000): Promise<void> => {
    world.nowMs += ms;
    for (const { server } of nodes.values()) server.upMs += ms;
    for (const [name, { server, agent }] of nodes) {
      const view = { addresses: [name], localState, ...(!world.hasVolume && { volume: null }) };
      if (server.isUp) await agent.poll(view);
    }
  };
  /** With or without a revert of their disks: nothing tells the two apart. */
  const reboot = async (...rebooted: readonly string[]): Promise<void> => {
    for (const name of rebooted) nodes.set(name, await startAgent(boot()));
    await pass();
  };
  await reboot(...names);
  world.runsKrill = false;
  return {
    world,
    pass,
    reboot,
    server: (name: string) => node(name).server,
    findRevertOn: (name: string) => noteRevert(node(name).agent.ports),
    restartAgent: async (name: string) => nodes.set(name, await startAgent(node(name).server)),
    runKrill: async (): Promise<void> => {
      world.runsKrill = true;
      await pass();
      world.runsKrill = false;
    },
    /** They go on where they were at a snapshot with memory, an hour ago. */
    resume: (...resumed: readonly string[]): void => {
      world.nowMs += hourMs;
      for (const [name, { server }] of nodes)
        if (resumed.includes(name)) server.behindMs += hourMs;
        else server.upMs += hourMs;
    },
    /** What a supervisor on this node reads after the next look. Null keeps the session. */
    doubtOn: async (name: string): Promise<string | null> => {
      await pass();
      const read = (file: string) => node(name).server.files.get(`${paths.heartbeats}/${file}`);
      if (read(agentReports.krillSeen) !== undefined) return null;
      return (JSON.parse(read(agentReports.witnesses) ?? '') as WitnessReport).doubt;
    },
  };
}

const three = () => clusterOf('a', 'b', 'c');
const bootedAnd = (facts: string): string =>
  `a revert cannot be ruled out: this node has booted, and ${facts}`;

describe('the session goes on', () => {
  test.each([[['a', 'b', 'c']], [['a', 'b', 'c', 'd', 'e']]])(
    'if only one of %j has booted',
    async (names) => {
      const { reboot, doubtOn } = await clusterOf(...names);
      await reboot('a');
      expect(await doubtOn('a')).toBeNull();
    },
  );

  test('if it boots twice, and Krill is down for an hour', async () => {
    const { reboot, pass, doubtOn } = await three();
    await reboot('a');
    await pass(hourMs);
    await reboot('a');
    expect(await doubtOn('a')).toBeNull();
  });

  test('if the nodes boot one after the other, and Krill answers in between', async () => {
    const { reboot, runKrill, doubtOn } = await three();
    for (const name of ['a', 'b', 'c', 'a']) {
      await reboot(name);
      expect(await doubtOn(name)).toBeNull();
      await runKrill();
    }
  });

  test('if the mounts of the witnesses stall meanwhile', async () => {
    const { world, reboot, pass, doubtOn } = await three();
    world.hasVolume = false;
    await reboot('a');
    await pass(minuteMs);
    world.hasVolume = true;
    expect(await doubtOn('a')).toBeNull();
  });

  test('if witnesses have seen Krill after a restart of the agent, or a step of the clock', async () => {
    const { server, restartAgent, runKrill, reboot, doubtOn } = await three();
    server('c').behindMs = hourMs;
    await runKrill();
    server('c').behindMs = 0;
    await restartAgent('b');
    await runKrill();
    await reboot('a');
    expect(await doubtOn('a')).toBeNull();
  });
});

describe('a revert without memory begins a session', () => {
  test.each([[['a']], [['a', 'b']], [['a', 'b', 'c']]])('of %j at once', async (names) => {
    const { reboot, doubtOn } = await clusterOf(...names);
    await reboot(...names);
    for (const name of names) expect(await doubtOn(name)).toBe('all nodes were down');
  });

  test('of one node after the other: who has only asked is no witness', async () => {
    const { reboot, doubtOn } = await three();
    await reboot('a');
    expect(await doubtOn('a')).toBeNull();
    await reboot('b');
    expect([await doubtOn('a'), await doubtOn('b')]).toEqual([
      bootedAnd('b has booted'),
      bootedAnd('a has booted'),
    ]);
    await reboot('c');
    for (const name of ['a', 'b', 'c']) expect(await doubtOn(name)).toBe('all nodes were down');
  });

  test('of two nodes, while the up-to-date one is down', async () => {
    const { server, reboot, doubtOn } = await three();
    server('c').isUp = false;
    await reboot('a', 'b');
    expect(await doubtOn('a')).toBe(bootedAnd('b has booted, and c does not answer'));
  });

  test('of the nodes with bricks, beside two that stay up', async () => {
    const { reboot, doubtOn } = await clusterOf('a', 'b', 'c', 'd', 'e');
    await reboot('a', 'b', 'c');
    expect(await doubtOn('a')).toBe(bootedAnd('b has booted, and c has booted'));
  });

  test('of one of two nodes, which may have written alone', async () => {
    const { reboot, doubtOn } = await clusterOf('a', 'b');
    await reboot('a');
    expect(await doubtOn('a')).toBe(bootedAnd('the cluster has fewer than three nodes'));
  });

  test.each([
    ['a', 'this node has found a reverted brick'],
    ['b', 'this node has booted, and b has found a reverted brick'],
  ])('of one node, if %s finds it only in the last exchange of stamps', async (finder, facts) => {
    const { server, findRevertOn, reboot, doubtOn } = await three();
    await reboot('a');
    server('a').exchangeStamps = () => {
      findRevertOn(finder);
      return { hasSilentPeer: false };
    };
    expect(await doubtOn('a')).toBe(`a revert cannot be ruled out: ${facts}`);
  });

  test('of one node, if the stamps cannot be exchanged', async () => {
    const { server, reboot, doubtOn } = await three();
    await reboot('a');
    server('a').exchangeStamps = () => ({ hasSilentPeer: true });
    expect(await doubtOn('a')).toMatch(/another brick does not answer$/);
  });

  test('of one node after the other, while Krill runs and the heals are not finished', async () => {
    const { findRevertOn, reboot, runKrill, doubtOn } = await three();
    for (const [reverted, finder] of [
      ['a', 'b'],
      ['b', 'c'],
      ['c', 'a'],
    ] as const) {
      await reboot(reverted);
      findRevertOn(finder);
      expect(await doubtOn(reverted)).toBe(bootedAnd(`${finder} has found a reverted brick`));
      // A failover needs no witness.
      expect(await doubtOn(finder)).toBeNull();
      await runKrill();
    }
    await reboot('a');
    expect(await doubtOn('a')).toBeNull();
  });
});

describe('a revert of the disks of nodes that stay up begins a session', () => {
  test('while their glusterd is stopped, and after it has started again', async () => {
    const { world, server, reboot, pass, doubtOn } = await three();
    await reboot('a');
    world.hasVolume = false;
    for (const name of ['b', 'c']) server(name).runsGluster = false;
    expect(await doubtOn('a')).toBe(bootedAnd('b runs no glusterd, and c runs no glusterd'));
    await pass(minuteMs);
    world.hasVolume = true;
    for (const name of ['b', 'c']) server(name).runsGluster = true;
    const lost = 'was without the volume';
    expect(await doubtOn('a')).toBe(bootedAnd(`b ${lost}, and c ${lost}`));
    expect(await doubtOn('b')).toBe(
      `a revert cannot be ruled out: this node ${lost}, and a has booted, and c ${lost}`,
    );
  });

  test('also if their agents were stopped, and have missed it', async () => {
    const { restartAgent, reboot, doubtOn } = await three();
    await reboot('a');
    for (const name of ['b', 'c']) await restartAgent(name);
    expect(await doubtOn('a')).toMatch(/b .*has restarted its agent, and c .*has restarted/);
  });
});

describe('beside a node that boots, a revert with memory begins a session', () => {
  const paused = 'was paused, or disagrees about the time';

  test.each([false, true])('whether or not the clocks are corrected: %s', async (isCorrected) => {
    const { server, resume, reboot, doubtOn } = await three();
    resume('b', 'c');
    if (isCorrected) for (const name of ['b', 'c']) server(name).behindMs = 0;
    await reboot('a');
    expect(await doubtOn('a')).toBe(bootedAnd(`b ${paused}, and c ${paused}`));
  });

  test('also of one node', async () => {
    const { resume, reboot, doubtOn } = await three();
    resume('c');
    await reboot('a');
    expect(await doubtOn('a')).toBe(bootedAnd(`c ${paused}`));
  });
});

test.each<[string, (report: PeerReport) => object]>([
  // Without its own clock, it cannot tell whether it was reverted with memory.
  ['has restarted its agent', ({ hasSeenKrill }) => ({ hasSeenKrill })],
  ['has restarted its agent', () => ({})],
  // After a boot, an agent answers on its plain port some seconds before its TLS port is open.
  ['does not answer', (report) => ({ unverified: report })],
])('a node that %s is no witness', async (fact, answer) => {
  const { server, reboot, doubtOn } = await three();
  server('b').answer = answer;
  await reboot('a');
  expect(await doubtOn('a')).toContain(bootedAnd(`b ${fact}`));
});

test('a node that has booted passes on no hearsay', async () => {
  const { server, reboot, doubtOn } = await three();
  await reboot('a');
  expect(await doubtOn('a')).toBeNull();
  const told: unknown[] = [];
  server('a').answer = (report) => {
    told.push(report.hasSeenKrill);
    return report;
  };
  await reboot('b');
  expect(told).toEqual([false]);
});
