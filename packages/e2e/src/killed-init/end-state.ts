import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { StatusJson } from '../harness/cluster.ts';
import type { OwnCluster } from './own-cluster.ts';

const settledMs = 120_000;

type Lines = readonly string[];

export interface EndState {
  readonly nodes: readonly object[];
  readonly services: StatusJson['services'];
  readonly swarm: Lines;
  readonly storage: Lines;
  readonly volume: Lines;
  readonly krill: Lines;
  readonly hosts: readonly Lines[];
}

/**
 * Everything that a formation creates, without values that differ between runs. So two results can
 * be compared.
 */
export async function endState(cluster: OwnCluster): Promise<EndState> {
  const { lab, hosts } = cluster;
  const status = await eventually(() => cluster.status(), isSettled, settledMs);
  const lines = async (host: LabHost, script: string): Promise<Lines> =>
    (await lab.sh(host, script)).split('\n').filter((line) => line !== '');
  return {
    // Notes come with Krill's first looks at its CAs, sooner or later.
    nodes: status.nodes.map(({ session: _, notes: __, serial, ...row }) => ({
      ...row,
      serves: serial !== null,
    })),
    services: status.services,
    swarm: await lines('h1', swarmScript),
    storage: await lines('h1', storageScript),
    volume: await lines('h1', volumeScript),
    krill: await lines('h1', 'krillc list; krillc pubserver publishers list'),
    hosts: await Promise.all(hosts.map((host) => lines(host, hostScript))),
  };
}

/** The leader's label depends on where Swarm has put Krill. */
const swarmScript = `docker node inspect $(docker node ls -q) --format \
  '{{.Description.Hostname}} {{.Status.State}} {{.Spec.Role}} {{.Spec.Availability}} {{json .Spec.Labels}}' |
    sed s/leads/ok/ | sort
  docker service ls --format '{{.Name}} {{.Replicas}}'`;

const storageScript = `gluster volume info krillmanager | grep -v '^Volume ID:' | sort
  gluster volume heal krillmanager info | grep -c 'Number of entries: 0'
  gluster peer status | grep '^State:' | sort`;

/** The agents check the storage only every few seconds. */
const isSettled = ({ ok, nodes }: StatusJson): boolean =>
  ok && nodes.every(({ storage }) => storage === 'ok');

/**
 * Names, modes and owners. Of Krill's own data it lists only the top level, and of each marker only
 * the node. So it does for the files of commands, of which a node has one for each day.
 * The supervisor writes the list of publishers after some time, through a temporary file.
 * The script fails without that list: two clusters that both lack it would be equal.
 */
const volumeScript = `cd /var/lib/krillmanager/volume
  for _ in $(seq 90); do test -e krill/guard/publishers.json || sleep 1; done
  ls krill/guard/publishers.json >/dev/null
  find . -path './krill/data/*/*' -prune -o -path ./status -prune -o -path './config/commands/*' -o -name '*publishers.json?*' -o -printf '%P %m %U:%G\\n' |
    sed -E 's|^(barrier/[^-]+)-[^ ]+|\\1|' | sort
  find config/commands -mindepth 1 -printf '%p %m %U:%G\\n' | sed -E 's|/[0-9-]+_|/|' | sort -u
  cat krill/guard/state.json`;

/** The history and the probe's cache come after some time. A task writes compared.json within seconds. */
const hostScript = `for _ in $(seq 30); do test -e /var/lib/krillmanager/local/compared.json || sleep 0.5; done
  grep -c ' km-' /etc/hosts; ls -I history.json -I kept-backup.json -I probe-cache -I actions.json -I events -I supervisor-actions-read /var/lib/krillmanager/local /run/krillmanager
  systemctl is-active krillmanager-agent var-lib-krillmanager-volume.mount
  docker ps -f name=krillmanager --format '{{.Names}}' | grep -v '^krillmanager-krill\\.' | sort`;
