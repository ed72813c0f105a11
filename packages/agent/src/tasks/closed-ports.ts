import {
  agentPort,
  type ClusterSettings,
  fault,
  type Ip,
  krillPortOf,
  membersOnly,
  minuteMs,
  ownAddress,
  usualSettings,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from './task-ports.ts';

const everyMs = 300_000;
/** The interval after a finding. It is reported if the next look confirms it. */
const againMs = 60_000;

/**
 * Finds nodes that are up but whose packet filter blocks traffic: clients that reach them by a
 * domain name, or the other nodes' NGINX on its way to Krill. A node cannot detect this itself,
 * because its filter admits local traffic.
 */
export function checkClosedPorts({
  reaches,
  resolve,
}: Pick<TaskPorts, 'reaches' | 'resolve'>): Task {
  let closed: readonly string[] = [];

  /** A server that is down answers on no port, and is reported elsewhere. */
  const closedAt = async (nodes: readonly Ip[], port: number): Promise<readonly Ip[]> => {
    const found = await Promise.all(
      nodes.map(async (ip) => !(await reaches(ip, port)) && (await reaches(ip, agentPort))),
    );
    return nodes.filter((_, at) => found[at]);
  };

  const closedDoors = async (settings: ClusterSettings, own: readonly Ip[]) => {
    const { nodes, stopped } = settings;
    if (stopped === true || ownAddress(nodes, own) === null) return [];
    const krillPort = krillPortOf(settings);
    const others = nodes.filter((ip) => !own.includes(ip));
    const found = await Promise.all([
      ...doorsOf(settings).map(async ([name, port]) => {
        const led: readonly string[] = await resolve(name).catch(() => []);
        const reached = others.filter((ip) => led.includes(ip));
        return (await closedAt(reached, port)).map(
          (ip) => `${name} points clients to ${ip}, whose port ${port} does not answer`,
        );
      }),
      closedAt(others, krillPort).then((shut) => shut.map((ip) => withoutKrill(ip, krillPort))),
    ]);
    return [...new Set(found.flat())];
  };

  return {
    name: 'closed-ports',
    roles: membersOnly,
    everyMs: () => (closed.length === 0 ? everyMs : againMs),
    timeoutMs: 5 * minuteMs,
    run: async ({ memory: { settings }, addresses }) => {
      const before = closed;
      closed = settings === null ? [] : await closedDoors(settings, addresses);
      const lasting = closed.filter((each) => before.includes(each));
      return { faults: lasting.map((what) => fault('port-closed', what, todo)) };
    },
  };
}

/** The domain names and ports that clients use. Other ports are for a load balancer in front. */
function doorsOf({
  domains,
  krill,
  uris,
}: ClusterSettings): readonly (readonly [string, number])[] {
  const { https, rsync } = usualSettings.ports;
  const front = [domains.krill, https] as const;
  if (krill.mode === 'third-party') return [front];
  return [front, [domains.rrdp, uris.rrdpPort ?? https], [domains.rsync, rsync]];
}

const withoutKrill = (ip: Ip, krillPort: number): string =>
  `port ${krillPort} of ${ip} does not answer: while Krill runs there, publishers and child CAs that come to this server get 503`;

const todo =
  'that server is up: open the port in the firewall on it, or in front of it ("open-cluster-ports")';
