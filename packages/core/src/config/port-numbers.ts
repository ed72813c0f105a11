import type { ServicePorts, ServiceSettings } from './settings.ts';

export const agentPort = 9655;
/** Between agents. */
export const clusterPort = 9654;
export const krillPort = 3000;
/** Krill's port if the RRDP URIs have 3000, as those of many plain Krills do. */
const otherKrillPort = 9653;
/** dockerd's ports in a Swarm: 2377 on managers, 7946 on every node. */
export const swarmPorts = [2377, 7946] as const;
/** The name in the certificate that Krill presents to other nodes. No name service knows it. */
export const krillTlsName = 'krill.krillmanager.internal';
/** NGINX answers its own health check here, on loopback. */
export const nginxHealthPort = 9656;

/** The ports on which NGINX and rsyncd listen. */
export interface ServedPorts extends ServicePorts {
  /** NGINX also listens on the port of the RRDP URIs; absent if that is no further port. */
  readonly rrdp?: number;
}

type PortSettings = Pick<ServiceSettings, 'ports' | 'uris'>;

export const servedPorts = ({ ports, uris: { rrdpPort } }: PortSettings): ServedPorts =>
  rrdpPort === undefined || rrdpPort === ports.https ? ports : { ...ports, rrdp: rrdpPort };

const krillPortBeside = ({ rrdp }: Pick<ServedPorts, 'rrdp'>): number =>
  rrdp === krillPort ? otherKrillPort : krillPort;

export const krillPortOf = (settings: PortSettings): number =>
  krillPortBeside(servedPorts(settings));

/** Ports of one protocol; a range if `last` is set. */
export interface PortRange {
  readonly protocol: 'tcp' | 'udp';
  readonly first: number;
  readonly last?: number;
}

interface UsedPorts extends PortRange {
  readonly use: string;
}

/** Traffic between the cluster's servers. No other machine should reach these ports. */
export const serverPorts = (served: Pick<ServedPorts, 'rrdp'> = {}): readonly UsedPorts[] => [
  ...swarmPorts.map((first) => ({ use: 'Docker Swarm', protocol: 'tcp', first }) as const),
  { use: 'Docker Swarm', protocol: 'udp', first: 7946 },
  { use: 'Docker Swarm', protocol: 'udp', first: 4789 },
  { use: 'GlusterFS', protocol: 'tcp', first: 24_007, last: 24_008 },
  { use: 'GlusterFS', protocol: 'tcp', first: 49_152, last: 49_251 },
  { use: 'Krill', protocol: 'tcp', first: krillPortBeside(served) },
  { use: 'the agent', protocol: 'tcp', first: clusterPort },
];

const reservedPorts: readonly UsedPorts[] = [
  ...serverPorts().filter(({ protocol }) => protocol === 'tcp'),
  { use: 'the agent', protocol: 'tcp', first: agentPort },
  { use: "NGINX's health check", protocol: 'tcp', first: nginxHealthPort },
];

/** The cluster's use of a TCP port on every node, so that NGINX and rsyncd cannot get that port. */
export const clusterUseOf = (port: number): string | undefined =>
  reservedPorts.find(({ first, last = first }) => first <= port && port <= last)?.use;

export const glusterdPort = 24_007;
