import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from './cluster.ts';

type Operation = (cluster: Cluster, hosts: readonly LabHost[]) => Promise<unknown>;

/** A part of the cluster that stops on all nodes, and starts again. */
export interface Outage {
  readonly name: string;
  readonly begin: Operation;
  readonly end: Operation;
}

const timeoutMs = 180_000;

const everywhere = (script: string): Operation => {
  return ({ lab }, hosts) => Promise.all(hosts.map((host) => lab.sh(host, script)));
};

const swarmPorts = ['tcp --dport 2377', 'tcp --dport 7946', 'udp --dport 7946'];
const filter = (verb: 'I' | 'D'): Operation =>
  everywhere(
    swarmPorts.map((port) => `iptables -${verb} INPUT -i eth0 -p ${port} -j DROP`).join('\n'),
  );

export const noSwarm: Outage = {
  name: 'Swarm',
  begin: async (cluster, hosts) => {
    await filter('I')(cluster, hosts);
    // The leader notices only after a while that it has no quorum.
    const asking = () => cluster.lab.tryExec('h1', ['timeout', '5', 'docker', 'node', 'ls']);
    await eventually(asking, ({ code }) => code !== 0, timeoutMs);
  },
  end: filter('D'),
};

export const noGlusterd: Outage = {
  name: 'glusterd',
  begin: everywhere('systemctl stop glusterd'),
  end: everywhere('systemctl start glusterd'),
};

export const scaleKrill = ({ lab }: Cluster, count: number): Promise<string> =>
  lab.sh('h1', `docker service scale -d krillmanager-krill=${count} >/dev/null && echo done`);

export const noKrill: Outage = {
  name: 'Krill',
  begin: async (cluster) => {
    await scaleKrill(cluster, 0);
    const krill = async () => (await cluster.status('h1')).krill.node;
    await eventually(krill, (node) => node === null, timeoutMs);
  },
  // After an outage of the Swarm, a manager may refuse for a moment.
  end: (cluster) =>
    eventually(
      () => scaleKrill(cluster, 1),
      (output) => output !== '',
      timeoutMs,
    ),
};
