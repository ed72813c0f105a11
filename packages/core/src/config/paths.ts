/** Paths on a node. They are the same on every node, and the documentation names them. */
export const paths = {
  configuration: '/etc/krillmanager/krillmanager.yaml',
  /** Where the manual keeps it. `init` reads it only if an option names it. */
  joinSecret: '/etc/krillmanager/join-secret',
  release: '/opt/krillmanager/current',
  releases: '/opt/krillmanager',
  state: '/var/lib/krillmanager',
  volume: '/var/lib/krillmanager/volume',
  /** What this node remembers, for when no other node answers. */
  local: '/var/lib/krillmanager/local',
  /** The identity of this node's agent towards other agents. */
  identity: '/var/lib/krillmanager/local/agent',
  /** The cache of the rpki-client that follows this node's RRDP. */
  probeCache: '/var/lib/krillmanager/local/probe-cache',
  /** What the operator set for this server only. It outlasts any cluster. */
  told: '/var/lib/krillmanager/told',
  /** This server's key for GlusterFS, and the certificates that it trusts. */
  storageTls: '/var/lib/krillmanager/storage-tls',
  /** Copies of Krill's private keys outside GlusterFS, in a directory for each cluster. */
  keyStore: '/var/lib/krillmanager/keys',
  /** Marks that the lost key of Krill's signer was restored, and that Krill has not restarted since. */
  restartDue: '/var/lib/krillmanager/local/restart-due',
  /** Exists only on a mirror, which keeps here what a cluster keeps on its volume. */
  mirror: '/var/lib/krillmanager/mirror',
  /** A `recover` that has begun. */
  recovery: '/var/lib/krillmanager/local/recovery.json',
  /** The bricks that `compare-copies --from` has barred (keeps offline). The file exists from the first bar on. */
  bars: '/var/lib/krillmanager/local/bars.json',
  /** `init` names here the addresses at which it takes in new servers. The agent ends their bars. */
  newServers: '/var/lib/krillmanager/local/new-servers',
  /** The agent keeps a block with the names of the nodes in this file. */
  hosts: '/etc/hosts',
  dockerConfiguration: '/etc/docker/daemon.json',
  /** Debian's public TLS CAs. */
  systemCas: '/etc/ssl/certs/ca-certificates.crt',
  /** krillsync writes it; NGINX and rsyncd serve it. */
  publish: '/var/lib/krillmanager/publish',
  /** Rendered configuration and certificates of the serving stack. */
  serving: '/var/lib/krillmanager/serving',
  /** NGINX serves the challenge files that an ACME client such as certbot puts here. */
  webroot: '/var/lib/krillmanager/serving/webroot',
  /** Archives of `krillmanager backup`, unless the operator names another directory. */
  backups: '/var/backups/krillmanager',
  /** Krill's data from a brick that reverted bricks have overwritten. */
  outvoted: '/var/backups/krillmanager/outvoted',
  brick: '/srv/krillmanager/brick',
  logs: '/var/log/krillmanager',
  /** Requests to NGINX and rsyncd. These files outlast the containers. */
  accessLogs: '/var/log/krillmanager/access',
  /** Krill's messages with its CAs and publishers, until they are copied to `log.remote`. */
  messages: '/var/log/krillmanager/rfc_trail',
  /** Access logs on their way to `log.remote`. */
  upload: '/var/log/krillmanager/upload',
  /** This node's part of `krillmanager events`. */
  events: '/var/log/krillmanager/events',
  run: '/run/krillmanager',
  /** Commands and jobs leave their events here, for the agent. */
  eventInbox: '/run/krillmanager/events',
  /** The agent's copy of the pause, for its jobs and for Krill's supervisor. */
  pause: '/run/krillmanager/heartbeats/pause.json',
  /** Where the agent answers the commands of its own server. */
  agentSocket: '/run/krillmanager/agent.sock',
  /** The agent's socket for root only, e.g. for events and the pause. */
  controlSocket: '/run/krillmanager/control.sock',
  /** Krill's supervisor reports here to its node's agent, e.g. why it does not start Krill. */
  supervisor: '/run/krillmanager/supervisor',
  /** The agent reports its heartbeats here to Krill's supervisor and to krillsync. */
  heartbeats: '/run/krillmanager/heartbeats',
  /** Names a server which claims that the cluster went on without this node. Krill must not start then. */
  krillBlocked: '/run/krillmanager/heartbeats/krill-blocked',
} as const;

/** Names on the volume, relative to its root. */
export const onVolume = {
  cluster: 'cluster.json',
  /** Held by the process that changes the cluster. */
  lock: 'lock/init',
  settings: 'config/settings.json',
  /** The configuration file that was last applied, with its comments. `edit` opens it. */
  configuration: 'config/krillmanager.yaml',
  /** What `edit` has replaced. Files of servers that still have it are outdated. */
  replacedSettings: 'config/replaced.json',
  lastChange: 'config/last-change.json',
  /** The events of commands, from all servers. Below `config`, they are in every backup. */
  commands: 'config/commands',
  /** Empty unless a node is joining. */
  join: 'join',
  /** Addresses that may reach the volume. `init` writes them for the nodes' firewalls. */
  admitted: 'config/admitted.json',
  /** The nodes' certificates for GlusterFS, once they have changed since the cluster was formed. */
  storageTrust: 'config/storage-trust.json',
  /** On a mirror: the addresses of its origins, as NGINX includes them. */
  origins: 'config/origins.conf',
  joinMaterial: 'join/material.json',
  nodes: 'nodes',
  node: (node: string): string => `nodes/${node}`,
  member: (node: string): string => `nodes/${node}/member.json`,
  /** Written by `init`. The node's agent leaves the cluster when it sees this file. */
  evicted: (node: string): string => `nodes/${node}/evicted.json`,
  /** The node's next certificate for GlusterFS. */
  keyOffer: (node: string): string => `nodes/${node}/key-offer.json`,
  /** Written by `upgrade`. The node's agent installs the release that it names. */
  releaseOrder: (node: string): string => `nodes/${node}/release.json`,
  /** Release archives, named by their SHA-256; empty unless an upgrade is under way. */
  releases: 'releases',
  /** Requests of nodes to a manager's agent; empty unless a node waits. */
  requests: 'requests',
  wanted: (node: string): string => `nodes/${node}/wanted.json`,
  /** The hash of the settings with which Krill was tried on the node. */
  tried: (node: string): string => `nodes/${node}/tried`,
  /** The settings that `init` asks an agent to test in a temporary Krill. It exists only during that trial. */
  trialOrder: 'trial/order.json',
  /** What the Krill of a trial knows of its signers. So an HSM gets one key for all trials. */
  trialSigners: 'trial/signers',
  /** A bulk copy of Krill's files for a new brick. It exists only while that brick is being filled. */
  seed: 'seed',
  seedOrder: 'seed/order.json',
  seedProgress: (node: string): string => `seed/${node}.json`,
  tlsCa: 'tls/authority.pem',
  tlsCaKey: 'tls/authority.key',
  certificate: 'tls/server.pem',
  certificateKey: 'tls/server.key',
  /** What was served before the last certificate from the ACME server. */
  previousCertificate: 'tls/previous.pem',
  previousKey: 'tls/previous.key',
  /** The account at the ACME server, with its key. */
  acmeAccount: 'tls/acme/account.json',
  /** The thumbprint of the account's key, as NGINX includes it. */
  acmeThumbprint: 'tls/acme/thumbprint.conf',
  /** The order that is under way, the time of the next renewal, and the last failure. */
  acmeState: 'tls/acme/state.json',
  /** The key of the certificate that is ordered. */
  acmeNextKey: 'tls/acme/next.key',
  /** Held by the process that orders a certificate. */
  acmeLock: 'lock/acme',
  /** Where the nodes' krillsync processes wait for each other. Only they write here. */
  barrier: 'barrier',
  /** What one agent has found, for all others. */
  status: 'status',
  storage: 'status/storage.json',
  audit: 'status/audit.json',
  /** The last comparison of the ROAs with BGP. */
  routes: 'status/routes.json',
  lastTrial: 'status/last-trial.json',
  hold: 'status/hold.json',
  /** Renewed by a `restore` that runs during a hold. */
  restoring: 'status/restoring.json',
  /** The record that a held update is accepted. */
  accepted: 'barrier/accepted.json',
  krill: 'krill',
  krillData: 'krill/data',
  krillCas: 'krill/data/cas',
  krillKeys: 'krill/data/keys',
  krillPublishers: 'krill/data/pubd/0',
  krillRepository: 'krill/data/pubd_objects/0',
  krillObjects: 'krill/data/ca_objects',
  /** The key that encrypts the tokens of logins. If it is missing, Krill makes one at its start. */
  krillLogins: 'krill/data/login_sessions',
  /** Restored data, while it is copied to the volume. */
  krillRestored: 'krill/data-restored',
  /** The files that restored data shares with Krill's data, while the bricks link them. */
  restoreLinks: 'krill/restore-links',
  /** How far the last `restore` came. */
  restore: 'krill/restore.json',
  /** What `restore` has replaced beside Krill's data. Below `krill`, Krill could exchange this file. */
  formerSecrets: 'former-secrets.json',
  /** Copies of objects that validators refuse. */
  krillRemoved: 'krill/removed',
  krillGuard: 'krill/guard',
  /** Written by `reissue`, for Krill's supervisor. */
  reissueOrder: 'krill/guard/reissue-order.json',
  /** The supervisor's progress with that order. */
  reissue: 'krill/guard/reissue.json',
  publisherList: 'krill/guard/publishers.json',
  krillState: 'krill/guard/state.json',
  krillPermit: 'krill/guard/permit.json',
  krillSentinel: 'krill/guard/cluster.json',
  krillSettings: 'krill/guard/settings.json',
  krillToken: 'krill/guard/admin-token',
  /** The copy of `krill.secretsFile`. */
  krillSecrets: 'krill/guard/secrets.toml',
  /** What `users add` and `users remove` have decided. */
  krillUsers: 'krill/guard/users.json',
  /** Fingerprints of former admin tokens and passwords, one on each line. */
  revokedLogins: 'config/revoked-logins',
  /** Krill's last working settings, for a rollback. The file exists until Krill has started with the new ones. */
  krillFormer: 'krill/guard/former.json',
  krillCertificate: 'krill/data/ssl/cert.pem',
  krillKey: 'krill/data/ssl/key.pem',
  trustAnchor: 'krill/ta',
  /** The requests of a CA to its parent, and to a third party's repository. */
  childRequest: 'krill/guard/child-request.xml',
  publisherRequest: 'krill/guard/publisher-request.xml',
} as const;

/** `paths.supervisor` as Krill's container sees it, and the files in it. */
export const supervisorReports = {
  inside: '/run/supervisor',
  refusal: 'refusal.json',
  /** The problems of a running Krill. */
  troubles: 'troubles.json',
  /** What Krill's CA lacks, and the problems of its certificates. */
  ca: 'ca.json',
  /** The progress of a Krill that does not answer yet. */
  start: 'start.json',
  /** Why a running Krill does not answer. */
  silence: 'silence.json',
  /** When a hanging Krill was last replaced. */
  replaced: 'replaced.json',
  /** Why Krill was killed, written at that moment. */
  killed: 'killed',
  /** Exists as long as Krill's process does, and has its `KrillPhase`. */
  phase: 'phase.json',
  /** The last automatic actions of the supervisors on this node. */
  actions: 'actions.json',
  /** The socket of a running Krill's supervisor that gives exports of Krill's data. */
  exports: 'copies.sock',
} as const;

/** Files in `paths.heartbeats`. They are gone after a boot. */
export const agentReports = {
  clock: 'clock.json',
  /** Exists once Krill has answered on any node. Without it, all nodes may have been down. */
  krillSeen: 'krill-seen',
  /** Until Krill has answered: whether the other nodes rule out a revert of its data to a VM snapshot. */
  witnesses: 'witnesses.json',
  /** The other nodes for which krillsync waits. */
  barrierPeers: 'barrier-peers',
  /** Counters of changes on the volume, with the names that krillsync's `--poll-hints` expects. */
  notificationChanges: 'notification-changes',
  barrierChanges: 'barrier-changes',
  served: 'served.json',
} as const;

export const volumeName = 'krillmanager';
export const krillUid = 1012;
export const krillsyncUid = 1013;

/** The two files that together are one lock on the volume (docs/adr/0003). */
export const volumeLockFiles = (path: string): readonly [string, string] => [path, `${path}-b`];

/** Krill runs only while its supervisor holds both of these, in `onVolume.krillGuard`. */
export const krillLockFiles = (guardDirectory: string): readonly [string, string] => [
  `${guardDirectory}/lock.a`,
  `${guardDirectory}/lock.b`,
];
