import type { LabHost } from '@krillmanager/testkit/lab';

interface UnreadyServer {
  readonly what: string;
  readonly on: LabHost;
  /** Runs on all servers of a round before any `make`. */
  readonly first?: string;
  readonly make: string;
  readonly repair: string;
  readonly finding: string;
}

/** The agent writes the names of its server's peers. */
const named = 'until grep -q km-10 /etc/hosts; do sleep 0.2; done';

/** A waiting slave's glusterd is closed to all other servers. */
const opened = 'rm /var/lib/glusterd/secure-access; systemctl restart glusterd';

/** Gives two servers the same identity, like copies of one disk. */
const copied = `systemctl stop glusterd
  printf 'UUID=5e1f0000-0000-4000-8000-000000000001\\noperating-version=100000\\n' > /var/lib/glusterd/glusterd.info
  echo 5e1f0000000040008000000000000001 > /etc/machine-id
  systemctl start glusterd`;
const renewed = `systemctl stop glusterd && rm /var/lib/glusterd/glusterd.info && systemctl start glusterd
  rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup`;

export const secretFile = '/root/join-secret';
export const startSlave = `krillmanager --slave=1 --join-secret-file=${secretFile} init`;

/** The finding's own remedy, and then ready to join again. */
const left = `krillmanager leave --yes && ${startSlave}`;

/** Each row breaks one server. The rows of one round do not hide each other. */
export const unreadyServers = (
  ip: (host: LabHost) => string,
): readonly (readonly UnreadyServer[])[] => [
  [
    {
      what: 'a Swarm of its own',
      on: 'h2',
      make: 'docker swarm init --advertise-addr 127.0.0.1',
      repair: 'docker swarm leave --force',
      finding: `${ip('h2')} is a member of another Docker Swarm`,
    },
    {
      what: 'data where the brick is to be',
      on: 'h2',
      make: 'mkdir -p /srv/krillmanager/brick/photos',
      repair: 'rm -r /srv/krillmanager/brick',
      finding: `/srv/krillmanager/brick on ${ip('h2')} is not empty`,
    },
    {
      what: 'a port that another program has',
      on: 'h2',
      make: 'systemd-run --quiet --unit=taken python3 -m http.server 443; until ss -ltn | grep -q :443; do sleep 0.1; done',
      repair: 'systemctl stop taken',
      finding: `another program listens on port 443 of ${ip('h2')}`,
    },
    {
      what: 'a Docker that is down',
      on: 'h3',
      make: 'systemctl stop docker.socket docker',
      repair: 'systemctl start docker.socket docker',
      finding: `Docker does not answer on ${ip('h3')}`,
    },
    {
      what: 'a disk that is nearly full',
      on: 'h3',
      make: 'fallocate --length $(($(df --output=avail --block-size=1 /var/lib | tail -1) - 1500000000)) /var/lib/ballast',
      repair: 'rm /var/lib/ballast',
      finding: `${ip('h3')} has only`,
    },
  ],
  [
    {
      what: 'a cluster that it remembers',
      on: 'h2',
      make: `mkdir -p /var/lib/krillmanager/local; echo '{"id":"another","epoch":1}' > /var/lib/krillmanager/local/cluster.json`,
      repair: 'rm /var/lib/krillmanager/local/cluster.json',
      finding: `${ip('h2')} belongs to cluster another`,
    },
    {
      what: 'live-restore',
      on: 'h2',
      make: `echo '{"live-restore":true}' > /etc/docker/daemon.json; systemctl reload docker
        until docker info --format '{{.LiveRestoreEnabled}}' | grep -q true; do sleep 0.1; done`,
      repair: `echo '{"live-restore":false}' > /etc/docker/daemon.json; systemctl reload docker
        until docker info --format '{{.LiveRestoreEnabled}}' | grep -q false; do sleep 0.1; done`,
      finding: `Docker on ${ip('h2')} runs with live-restore`,
    },
    {
      what: 'a glusterd that is down',
      on: 'h3',
      make: 'systemctl stop glusterd',
      repair: 'systemctl start glusterd',
      finding: `glusterd does not answer on ${ip('h3')}`,
    },
  ],
  [
    {
      what: 'a storage pool of its own',
      on: 'h2',
      first: opened,
      make: `gluster --mode=script peer probe ${ip('h3')}; ${named}`,
      repair: left,
      finding: `${ip('h2')} belongs to another storage pool`,
    },
    {
      what: 'the other one of that pool',
      on: 'h3',
      first: opened,
      make: named,
      repair: left,
      finding: `${ip('h3')} belongs to another storage pool`,
    },
  ],
  [
    {
      what: 'a glusterd that is down where init runs',
      on: 'h1',
      make: 'systemctl stop glusterd',
      repair: 'systemctl start glusterd',
      finding: `glusterd does not answer on ${ip('h1')}`,
    },
    {
      what: 'a port of another server',
      on: 'h2',
      make: 'systemd-run --quiet --unit=taken python3 -m http.server 443; until ss -ltn | grep -q :443; do sleep 0.1; done',
      repair: 'systemctl stop taken',
      finding: `another program listens on port 443 of ${ip('h2')}`,
    },
    {
      what: 'a Docker of another server',
      on: 'h3',
      make: 'systemctl stop docker.socket docker',
      repair: 'systemctl start docker.socket docker',
      finding: `Docker does not answer on ${ip('h3')}`,
    },
  ],
  [
    {
      what: 'a slave that waits for another master',
      on: 'h2',
      make: `${startSlave} --master=${ip('h3')}`,
      repair: startSlave,
      finding: `${ip('h2')} accepts only the master ${ip('h3')}`,
    },
    {
      what: 'one with another join secret',
      on: 'h3',
      make: 'krillmanager --slave=1 init',
      repair: startSlave,
      finding: `lacks the join secret of ${ip('h3')}`,
    },
    {
      what: 'a copied server',
      on: 'h2',
      make: copied,
      repair: renewed,
      finding: 'have the same identity in GlusterFS',
    },
    {
      what: 'its copy',
      on: 'h3',
      make: copied,
      repair: renewed,
      finding: 'have the same machine ID',
    },
  ],
];
