/*
 * The one list of checks of a server. `init` runs it on the facts of each node before its first change.
 * The agent runs it on its own server, and `status` shows the result.
 *
 * Facts differ in cost, so the agent reads them in groups, each at its own interval. A check passes over
 * facts that it is not given. Whether servers fit together, by release or membership, is checked in plan/.
 */

import type { Ip } from '../base/ip.ts';
import { smallestWith } from '../base/prefixes.ts';
import { mebibyte } from '../base/units.ts';
import { spaceNeedsOf } from '../config/path-table.ts';
import { paths } from '../config/paths.ts';
import {
  clusterPort,
  krillPortOf,
  nginxHealthPort,
  servedPorts,
  swarmPorts,
} from '../config/port-numbers.ts';
import { roleOf } from '../config/role.ts';
import type { ServiceSettings } from '../config/settings.ts';
import { type Fault, fault } from '../faults/fault.ts';
import type { NodeFacts, PathProblem } from './node-facts.ts';
import { adviseOnPath } from './path-problems.ts';
import { dockerFaults } from './server-faults.ts';

export interface CheckedServer {
  /** In messages: its address, or "this server". */
  readonly name: string;
  readonly facts: Partial<NodeFacts>;
  readonly settings: Pick<ServiceSettings, 'ports' | 'uris' | 'publication' | 'limits'>;
  /** The other nodes. */
  readonly peers: readonly Ip[];
  /** Whether the plan puts new data into this directory. */
  readonly getsData?: (path: string) => boolean;
  /** Whether it may run Krill, as a new node or as a present one. */
  readonly krillHost?: 'new' | 'present' | undefined;
  /** Whether it gets a brick, or has one that does not run. */
  readonly brickUse?: 'new' | 'idle' | undefined;
  /** How far its clock is from that of another server. */
  readonly skew?: { readonly from: string; readonly ms: number } | undefined;
}

type Advice = Pick<Fault, 'what' | 'todo'>;
type Check<Found> = (server: CheckedServer) => readonly Found[];

const checkDockerSetup: Check<Fault> = ({ name, facts, settings }) =>
  dockerFaults(name, { docker: null, ...facts }, roleOf(settings));

export const swarmLocked = (server: string): Fault =>
  fault(
    'swarm-locked',
    `Docker Swarm is locked on ${server}, so Krill cannot run there`,
    'run "docker swarm unlock" there, then "docker swarm update --autolock=false"',
  );

const checkSwarmLock: Check<Fault> = ({ name, facts }) =>
  facts.swarm?.state === 'locked' ? [swarmLocked(name)] : [];

const checkAutolock: Check<Advice> = ({ facts }) => {
  const what = 'Docker Swarm has autolock: after a reboot, a manager waits for its unlock key';
  return facts.hasAutolock ? [{ what, todo: 'run "docker swarm update --autolock=false"' }] : [];
};

const checkResolvers: Check<Advice> = ({ name, facts: { formerResolvers = [] } }) =>
  formerResolvers.map(({ service, addresses }) => ({
    what: `${service} still uses the DNS resolver ${addresses.join(', ')}, which /etc/resolv.conf on ${name} no longer lists`,
    todo: `run "krillmanager restart ${service}"`,
  }));

const checkStaleHosts: Check<Advice> = ({ name, facts: { staleHosts = [] } }) =>
  staleHosts.map(({ service, names }) => ({
    what: `${service} does not see what has changed in /etc/hosts on ${name} since its start: ${names.slice(0, 3).join(', ')}${names.length > 3 ? ', …' : ''}`,
    todo: `if it needs that, run "krillmanager restart ${service}"`,
  }));

const isDockerBridge = (device: string): boolean => /^(docker|br-[0-9a-f]{12}$)/.test(device);

const checkRoutes: Check<Advice> = ({ name, facts: { routes = [] }, peers }) =>
  peers.flatMap((peer) => {
    const route = smallestWith(routes, peer);
    if (route === undefined || !isDockerBridge(route.device)) return [];
    return {
      what: `${name} cannot reach ${peer}: Docker's network ${route.network} (${route.device}) has the same addresses`,
      todo: `give Docker on ${name} other addresses: "bip" and "default-address-pools" in ${paths.dockerConfiguration}, then restart it`,
    };
  });

const checkFreeSpace: Check<Advice> = ({ name, facts: { disks = [] }, getsData }) =>
  disks.flatMap(({ path, freeBytes }) => {
    const minMiB = spaceNeedsOf(path)[getsData?.(path) ? 'newData' : 'always'];
    if (freeBytes >= minMiB * mebibyte) return [];
    return {
      what: `${name} has only ${Math.round(freeBytes / mebibyte)} MiB free for ${path}`,
      todo: `free at least ${minMiB} MiB on that file system`,
    };
  });

/** Below 5 %, krillsync frees space itself. At 1 %, GlusterFS refuses writes. */
const minFreePercent = 3;

const checkFullDisks: Check<Fault> = ({ facts: { disks = [] } }) =>
  disks.flatMap(({ path, freeBytes, totalBytes, freeInodes = 0, totalInodes = 0 }) => {
    const kinds = [
      ['bytes', freeBytes, totalBytes],
      ['inodes', freeInodes, totalInodes],
    ] as const;
    return kinds
      .filter(([, free, total]) => free * 100 < total * minFreePercent)
      .map(([unit, free, total]) => {
        const percent = Math.floor((free * 100) / total);
        const what = `the disk of ${path} is nearly full, ${percent} % of its ${unit} are free`;
        return fault('disk-full', what, 'free disk space there');
      });
  });

const checkPaths =
  (...kinds: readonly PathProblem['kind'][]): Check<Advice> =>
  ({ name, facts: { pathProblems = [] } }) =>
    pathProblems.filter(({ kind }) => kinds.includes(kind)).map((each) => adviseOnPath(name, each));

const checkUsablePaths: Check<Fault> = (server) =>
  checkPaths(
    'no-link',
    'execute',
  )(server).map(({ what, todo: remedy }) => fault('path-unusable', what, remedy));

/** Checks that /etc/hosts is writable. That matters only while the nodes' names are `missing`. A mirror needs none. */
const checkHostsFile =
  (names: 'missing' | 'complete'): Check<Advice> =>
  (server) => {
    const { facts, peers, settings } = server;
    const lacksName =
      facts.named?.length === 0 || peers.some((ip) => facts.named?.includes(ip) === false);
    const applies = roleOf(settings) === 'member' && names === (lacksName ? 'missing' : 'complete');
    return applies ? checkPaths('write')(server) : [];
  };

const checkPorts: Check<Fault> = ({ name, facts: { takenPorts = [] }, settings }) => {
  const serving = [...Object.values(servedPorts(settings)), nginxHealthPort];
  const needed = [...serving, krillPortOf(settings), clusterPort, ...swarmPorts];
  const taken = takenPorts.filter((port) => needed.includes(port));
  if (taken.length === 0) return [];
  const isAnyTaken = (ports: readonly number[]) => ports.some((port) => taken.includes(port));
  const alternative = isAnyTaken(Object.values(settings.ports))
    ? ', or choose another: "ports" in the configuration'
    : '';
  return [
    fault(
      isAnyTaken(serving) ? 'serving-port-taken' : 'port-taken',
      `another program listens on port ${taken.join(', ')} of ${name}`,
      `find it with "ss -ltnp" there and stop it${alternative}`,
    ),
  ];
};

const checkGlusterd: Check<Advice> = ({ name, facts }) => {
  if (facts.gluster !== null) return [];
  if (facts.lacksGluster) {
    const what = `the program "gluster" is not installed on ${name}`;
    return [{ what, todo: 'install the package glusterfs-server there' }];
  }
  return [
    { what: `glusterd does not answer on ${name}`, todo: 'run "systemctl start glusterd" there' },
  ];
};

const checkBrick: Check<Advice> = ({ name, facts: { brick = 'absent' }, brickUse }) => {
  if (brickUse === undefined || brick === 'absent' || brick === 'empty') return [];
  const advise = (state: string, remedy: string) => [
    { what: `${paths.brick} on ${name} ${state}`, todo: remedy },
  ];
  if (brick === 'broken') {
    return advise(
      'cannot be read',
      'mount a new disk in its place, and run "krillmanager init": it is filled from the other bricks. Keep the old disk until then. If it has the only brick, repair it, or restore a backup',
    );
  }
  // GlusterFS would mix the directory's contents with the volume, even those of an earlier brick.
  if (brickUse === 'new') {
    const remedy =
      brick === 'used'
        ? `it is an old brick, and may be the last copy of Krill's keys: see "An old brick" in docs/disasters.md. Rename it to brick.old, do not delete it, and run this command again`
        : 'it has other data: move that elsewhere, and run this command again';
    return advise('is not empty', remedy);
  }
  if (brick === 'used') return [];
  return advise(
    'has other data instead of its brick',
    'mount the disk with the brick there; or move the other data away and run "krillmanager init": the brick is filled from the others',
  );
};

/** A machine that is sold with 2 GB reports slightly less. */
const minMemoryShare = 0.85;

/** A limit far above the available memory has no effect: the kernel may kill any process first. */
const checkMemory =
  (host: CheckedServer['krillHost']): Check<Advice> =>
  ({ name, facts: { memoryBytes }, settings: { limits }, krillHost }) => {
    if (krillHost !== host || memoryBytes === undefined) return [];
    if (memoryBytes >= minMemoryShare * limits.krillMiB * mebibyte) return [];
    const what = `${name} has ${Math.round(memoryBytes / mebibyte)} MiB of memory, and Krill may take ${limits.krillMiB} MiB`;
    const remedy =
      'add memory, or lower the limit of Krill: "limits.krillMiB" in the configuration';
    return [{ what, todo: remedy }];
  };

const maxSkewMs = 2000;

const checkClock: Check<Advice> = ({ name, skew }) => {
  if (skew === undefined || skew.ms <= maxSkewMs) return [];
  const what = `the clock of ${name} differs from that of ${skew.from} by ${Math.round(skew.ms / 1000)} s`;
  return [{ what, todo: 'set up time synchronisation (systemd-timesyncd or chrony) on both' }];
};

type Row = { readonly init: 'refuses' | 'warns' } & (
  | { readonly status: 'fault'; readonly check: Check<Fault> }
  | { readonly status: 'note'; readonly check: Check<Advice> }
);

/** Each check, with how `init` and `status` treat its findings. A note, unlike a fault, leaves the cluster healthy. */
const serverChecks: readonly Row[] = [
  { check: checkRoutes, init: 'refuses', status: 'note' },
  { check: checkDockerSetup, init: 'refuses', status: 'fault' },
  { check: checkSwarmLock, init: 'refuses', status: 'fault' },
  { check: checkAutolock, init: 'warns', status: 'note' },
  { check: checkResolvers, init: 'warns', status: 'note' },
  { check: checkStaleHosts, init: 'warns', status: 'note' },
  { check: checkFreeSpace, init: 'refuses', status: 'note' },
  { check: checkFullDisks, init: 'warns', status: 'fault' },
  { check: checkUsablePaths, init: 'refuses', status: 'fault' },
  { check: checkHostsFile('missing'), init: 'refuses', status: 'note' },
  { check: checkHostsFile('complete'), init: 'warns', status: 'note' },
  { check: checkPaths('permissions'), init: 'warns', status: 'note' },
  { check: checkPorts, init: 'refuses', status: 'fault' },
  { check: checkMemory('new'), init: 'refuses', status: 'note' },
  { check: checkMemory('present'), init: 'warns', status: 'note' },
  // The harm that these do has its own faults: `copy-down` and `clock-wrong`.
  { check: checkGlusterd, init: 'refuses', status: 'note' },
  { check: checkBrick, init: 'refuses', status: 'note' },
  { check: checkClock, init: 'refuses', status: 'note' },
];

export const checkForInit = (server: CheckedServer, reaction: Row['init']): readonly Advice[] =>
  serverChecks.flatMap(({ init, check }) => (init === reaction ? check(server) : []));

export const checkForStatus = (server: CheckedServer) => ({
  faults: serverChecks.flatMap((row) => (row.status === 'fault' ? row.check(server) : [])),
  notes: serverChecks
    .flatMap((row) => (row.status === 'note' ? row.check(server) : []))
    .map(({ what, todo: remedy }) => `${what}; ${remedy}`),
});
