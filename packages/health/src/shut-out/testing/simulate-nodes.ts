// The agents' real gauges, vote, firewall timers and stepping aside, on a network in memory.
import { setImmediate } from 'node:timers/promises';
import {
  type ClusterSettings,
  type Ip,
  parseIp,
  type ShutOut,
  usualSettings,
} from '@krillmanager/core';
import { shutOutExpiresSeconds } from '@krillmanager/host';
import { newPeerTable, type PeerTable } from '../../peer-table.ts';
import { type StepAside, stepAside, stepAsideEveryMs } from '../../step-aside/step-aside.ts';
import { enforceShutOut } from '../enforce-shut-out.ts';
import { nextScore, tickMs } from '../measure/degradation-score.ts';
import { shutOutVoter } from '../shut-out-voter.ts';

export type LinkState = 'ok' | 'cut' | 'small' | 'lossy';

type Condition =
  | 'stalled'
  /** These two lose their agent's memory. */
  | 'down'
  | 'stopped'
  /** The agent gets no processor. */
  | 'frozen'
  /** Neither the agent nor the brick gets one. */
  | 'starved'
  /** Its brick answers pings in time, and calls after 100 ms. */
  | 'sluggish'
  /** Its network is down for 8 s, and up for 8 s. */
  | 'flapping'
  /** The agent is too busy to finish a handshake with node 0. */
  | 'slow'
  /** The other bricks have marks against this one. */
  | 'behind'
  | 'brickDown';

/** Nodes are numbered from 0. */
export interface Weather extends Partial<Record<Condition, readonly number[]>> {
  readonly link?: (from: number, to: number) => LinkState;
  /** All agents and bricks answer late. */
  readonly busy?: true;
  /** The time of a synced write, on all disks. */
  readonly writeMs?: number;
  readonly transfers?: true;
  readonly isPaused?: boolean;
}

interface Agent {
  readonly voter: ReturnType<typeof shutOutVoter>;
  readonly aside: StepAside;
  readonly tick: () => void;
}

/** The first nodes have the bricks, and are the managers. An arbiter has the third brick. */
export interface Shape {
  readonly bricks: number;
  readonly managers: number;
  readonly hasArbiter?: boolean;
}

class Network {
  readonly shape: Shape;
  readonly nodes: readonly Ip[];
  readonly agents = new Map<number, Agent>();
  /** What each node's kernel has, and until when. */
  readonly rules = new Map<
    number,
    { readonly shutOut: ShutOut | null; readonly untilMs: number }
  >();
  /** Krill publishes each second. So a node's serial is the time at which it was last current. */
  readonly serials = new Map<number, number>();
  weather: Weather = {};
  nowMs = 0;

  constructor(count: number, shape: Shape) {
    this.shape = shape;
    this.nodes = Array.from({ length: count }, (_, at) => parseIp(`10.0.0.${at + 1}`));
  }

  is(node: number, ...conditions: readonly Condition[]): boolean {
    return conditions.some((condition) => this.weather[condition]?.includes(node));
  }

  linkState(from: number, to: number): LinkState {
    const isOff = (node: number) =>
      this.is(node, 'down') || (this.is(node, 'flapping') && this.nowMs % 16_000 < 8000);
    return isOff(from) || isOff(to) ? 'cut' : (this.weather.link?.(from, to) ?? 'ok');
  }

  isCut(from: number, to: number): boolean {
    return this.linkState(from, to) === 'cut' || this.linkState(to, from) === 'cut';
  }

  runs(node: number): boolean {
    return !this.is(node, 'down', 'stopped', 'frozen', 'starved');
  }

  /** The age of a node's oldest call to a brick. */
  callMs(from: number, to: number): number {
    if (this.rules.get(from)?.shutOut?.nodes.includes(this.nodes[to] as Ip)) return 0;
    return this.nowMs - (this.serials.get(to) ?? 0) + (this.is(to, 'sluggish') ? 100 : 1);
  }

  hasHeartbeats(from: number, to: number): boolean {
    return !this.isCut(from, to) && this.runs(to);
  }
}

const connectFrom =
  (net: Network, at: number): Parameters<typeof shutOutVoter>[1] =>
  ({ dialer, question, answers, onReply }) => {
    const to = net.nodes.indexOf(dialer().host as Ip);
    const write = (line: string) => answers(onReply)(Buffer.from(line));
    return {
      beat: () => {
        const lateMs = net.linkState(at, to) === 'lossy' || net.weather.busy ? 300 : 0;
        if (net.linkState(at, to) === 'small' || !net.hasHeartbeats(at, to)) return;
        if (to === 0 && net.is(at, 'slow')) return;
        net.agents.get(to)?.voter.answer({ write })(Buffer.from(question(net.nowMs - lateMs)));
      },
      isRefused: () => net.is(to, 'stopped') && !net.isCut(at, to),
      isUnrouted: () => false,
      problem: () => '',
      close: () => undefined,
    };
  };

function startStepAside(net: Network, at: number, peerTable: PeerTable): StepAside {
  const { nodes } = net;
  const settings = {
    ...usualSettings,
    nodes,
    krill: { mode: 'own' },
    serving: { stayCurrent: true },
  } as unknown as ClusterSettings;
  return stepAside({
    peerTable,
    node: () => ({ self: nodes[at] as Ip, settings }),
    isDiskStalled: () => net.is(at, 'stalled'),
    syncProblem: async () => null,
    askSelf: async () => ({
      answers: true,
      isSubstitute: true,
      version: { session: 's', serial: net.serials.get(at) ?? 0 },
    }),
    askPeer: async (ip) => {
      const to = nodes.indexOf(ip);
      return (net.hasHeartbeats(at, to) && net.agents.get(to)?.aside.report()) || null;
    },
    applyRules: async () => undefined,
    monotonicMs: () => net.nowMs,
    actions: { permits: () => !net.weather.isPaused, record: () => undefined },
  });
}

function startAgent(net: Network, at: number): Agent {
  const { nodes, shape } = net;
  const monotonicMs = () => net.nowMs;
  const disk = { path: '/', strain: 0, waitsMs: 0 };
  const latePings: (() => void)[] = [];
  const peerTable = newPeerTable();
  const voter = shutOutVoter(
    {
      peerTable,
      self: nodes[at] as Ip,
      measured: () => {
        const aheadOf = nodes.filter((_, other) => other !== at && net.is(other, 'behind'));
        const brick = { complete: true, aheadOf, runs: !net.is(at, 'brickDown'), strain: 0 };
        return {
          disks: [{ ...disk, usualMs: net.weather.writeMs ?? 1 }],
          brick: at < shape.bricks ? brick : null,
          isManager: at < shape.managers,
          hasKrill: false,
        };
      },
      cluster: () => ({
        nodes,
        drained: [],
        managers: shape.managers,
        arbiter: shape.hasArbiter ? nodes[2] : undefined,
        bricks: nodes.slice(0, shape.bricks),
        isOn: true,
        isPaused: net.weather.isPaused === true,
      }),
      dialer: (host) => ({ host }),
      hasHeartbeats: (ip) => net.hasHeartbeats(at, nodes.indexOf(ip)),
      findLosses: async () =>
        nodes.filter((_, to) => net.linkState(at, to) === 'small' || net.isCut(at, to)),
      countRetransmissions: async () => {
        const bytes = net.weather.transfers ? net.nowMs * 2500 : 0;
        return new Map(
          nodes.map((ip, to) => [
            ip,
            { lost: net.linkState(at, to) === 'lossy' ? net.nowMs : 0, bytes },
          ]),
        );
      },
      pingerOf: (ip, portOf) => ({
        ping: async (sent) => {
          const to = nodes.indexOf(ip);
          if (
            (to >= shape.bricks && portOf() === undefined) ||
            net.is(to, 'brickDown') ||
            net.rules.get(at)?.shutOut?.nodes.includes(ip)
          )
            return false;
          sent();
          const isLate = net.is(to, 'starved') || net.isCut(at, to) || net.weather.busy;
          if (isLate) await new Promise<void>((resolve) => latePings.push(resolve));
          return true;
        },
        close: () => undefined,
      }),
      ownPingMs: () => (net.weather.busy ? tickMs : 1),
      readBrickWaits: async () =>
        new Map(nodes.slice(0, shape.bricks).map((ip, to) => [ip, net.callMs(at, to)])),
      mtu: () => 0,
      monotonicMs,
    },
    connectFrom(net, at),
  );
  voter.links.setOthers(nodes.filter((_, other) => other !== at));
  const firewall = enforceShutOut({
    apply: async (shutOut) =>
      void net.rules.set(at, { shutOut, untilMs: net.nowMs + shutOutExpiresSeconds * 1000 }),
    monotonicMs,
    record: () => undefined,
  });
  const aside = startStepAside(net, at, peerTable);
  const tick = (): void => {
    for (const answer of latePings.splice(0)) answer();
    disk.waitsMs = net.is(at, 'stalled') ? disk.waitsMs + tickMs : 0;
    disk.strain = nextScore(disk.strain, disk.waitsMs / tickMs);
    voter.tick();
    const decision = voter.decision();
    if (decision !== null) firewall.follow(decision);
    if (net.nowMs % stepAsideEveryMs === 0) void aside.check();
  };
  return { voter, aside, tick };
}

const nameOf = ({ kind, nodes }: ShutOut): string => `${kind} ${nodes}`;

export async function simulate(count: number, shape: Shape = { bricks: 3, managers: 3 }) {
  const net = new Network(count, shape);
  const { nodes, agents, rules, serials } = net;
  const running = () => [...agents].flatMap(([at, agent]) => (net.runs(at) ? [agent] : []));
  const decisions = () => running().flatMap(({ voter }) => voter.decision() ?? []);
  const inForce = () => [
    ...new Set(decisions().flatMap(({ shutOut }) => (shutOut ? nameOf(shutOut) : []))),
  ];

  const followWeather = (at: number): void => {
    if (net.is(at, 'down', 'stopped')) agents.delete(at);
    else if (!agents.has(at)) agents.set(at, startAgent(net, at));
    if (net.is(at, 'down') || (rules.get(at)?.untilMs ?? 0) <= net.nowMs) rules.delete(at);
    if (!net.is(at, 'stalled')) serials.set(at, net.nowMs);
  };

  /** @returns all that was shut out meanwhile */
  const pass = async (seconds: number, weather: Weather = {}): Promise<readonly string[]> => {
    net.weather = weather;
    const seen = new Set<string>();
    for (let second = 0; second < seconds; second++) {
      net.nowMs += tickMs;
      for (const at of nodes.keys()) followWeather(at);
      for (const { tick } of running()) tick();
      await setImmediate();
      const now = inForce();
      if (now.length > 1) throw new Error(`shut out at once: ${now.join('; ')}`);
      for (const each of now) seen.add(each);
    }
    return [...seen];
  };
  await pass(8);
  return {
    nodes,
    pass,
    inForce,
    decisions,
    /** Whether the kernels of all other nodes that are up reject this one. */
    isRejected: (node: number): boolean =>
      nodes.every((_, at) => {
        const { shutOut } = rules.get(at) ?? {};
        return (
          at === node ||
          net.is(at, 'down') ||
          (shutOut && nameOf(shutOut) === `node ${nodes[node]}`)
        );
      }),
    isAside: (node: number): boolean => (agents.get(node)?.aside.faults().length ?? 0) > 0,
    undrain: (node: number): void => {
      for (const { voter } of running()) voter.readmit(nodes[node] as Ip);
    },
  };
}
