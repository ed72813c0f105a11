import {
  agentPort,
  type ClusterSettings,
  fault,
  filterNodes,
  type Ip,
  krillPortOf,
  ownAddress,
  usualSettings,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

const everyMs = 300_000;
/** The interval after a finding. It is reported if the next check confirms it. */
const confirmAfterMs = 60_000;

/**
 * Finds nodes that are up but whose firewall blocks traffic: clients that reach them by a
 * domain name, or the other nodes' NGINX on its way to Krill. A node cannot detect this itself,
 * because its firewall admits local traffic.
 */
export function checkClosedPorts({ network: { reaches, resolve } }: TaskPorts): Task {
  let problems: readonly string[] = [];

  /** A server that is down answers on no port, and is reported elsewhere. */
  const nodesBlocking = (nodes: readonly Ip[], port: number) =>
    filterNodes(nodes, async (ip) => !(await reaches(ip, port)) && (await reaches(ip, agentPort)));

  const findClosedPorts = async (settings: ClusterSettings, ownAddresses: readonly Ip[]) => {
    const { nodes, stopped } = settings;
    if (stopped === true || ownAddress(nodes, ownAddresses) === null) return [];
    const krillPort = krillPortOf(settings);
    const others = nodes.filter((ip) => !ownAddresses.includes(ip));
    const problemLists = await Promise.all([
      ...clientEndpoints(settings).map(async ([name, port]) => {
        const dnsAddresses: readonly string[] = await resolve(name).catch(() => []);
        const nodesInDns = others.filter((ip) => dnsAddresses.includes(ip));
        return (await nodesBlocking(nodesInDns, port)).map(
          (ip) => `${name} points clients to ${ip}, whose port ${port} does not answer`,
        );
      }),
      nodesBlocking(others, krillPort).then((blockingNodes) =>
        blockingNodes.map((ip) => describeClosedKrillPort(ip, krillPort)),
      ),
    ]);
    return [...new Set(problemLists.flat())];
  };

  return {
    name: 'closed-ports',
    everyMs: () => (problems.length === 0 ? everyMs : confirmAfterMs),
    run: async ({ localState: { settings }, addresses }) => {
      const formerProblems = problems;
      problems = settings === null ? [] : await findClosedPorts(settings, addresses);
      const confirmedProblems = problems.filter((each) => formerProblems.includes(each));
      return { faults: confirmedProblems.map((what) => fault('port-closed', what, remedy)) };
    },
  };
}

/** The domain names and ports that clients use. Other ports are for a load balancer in front. */
function clientEndpoints({
  domains,
  krill,
  uris,
}: ClusterSettings): readonly (readonly [string, number])[] {
  const { https, rsync } = usualSettings.ports;
  const krillEndpoint = [domains.krill, https] as const;
  if (krill.mode === 'third-party') return [krillEndpoint];
  return [krillEndpoint, [domains.rrdp, uris.rrdpPort ?? https], [domains.rsync, rsync]];
}

const describeClosedKrillPort = (ip: Ip, krillPort: number): string =>
  `port ${krillPort} of ${ip} does not answer: while Krill runs there, publishers and child CAs that come to this server get 503`;

const remedy =
  'that server is up: open the port in the firewall on it, or in front of it ("open-cluster-ports")';
