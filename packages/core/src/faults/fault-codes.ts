/** One kind of fault that `status` can report. `explains` and `explainsThere` hide consequences behind their cause. */
interface Row<Code> {
  /** For the table in the reference. */
  readonly means: string;
  /** Its runbook, below docs/. */
  readonly manual: string;
  /** Its consequences on the same node. They are not shown while it lasts. */
  readonly explains?: readonly Code[];
  /** Its consequences on the nodes in the fault's `about` field, if other nodes report the fault. */
  readonly explainsThere?: readonly Code[];
  /** It is one fault, whichever nodes report it. It explains its consequences on all nodes. */
  readonly ofCluster?: true;
}

/** A node that lacks the volume also reports its brick as down, and cannot start krillsync. */
const withoutVolume = [
  'copy-down',
  'nothing-new',
  'node-behind',
  'service-missing',
  'task-fails',
] as const;

/** The faults of the ROA audit. Most other faults lead to these in the end. */
const ofAudit = [
  'roas-invalid',
  'objects-invalid',
  'ca-cannot-sign',
  'audit-fails',
  'roas-unchecked',
] as const;

/** Every write of the volume waits for a degraded part, until that is shut out. */
const ofWaitingVolume = [
  'volume-silent',
  'volume-unreadable',
  'volume-no-writes',
  'copy-down',
  'nothing-new',
  'node-behind',
  'krill-locked',
  'krill-not-running',
  'krill-silent',
  'krill-unchecked',
  'release-change-fails',
] as const;

/** A node that is shut out has lost the volume and the Swarm, and takes the others for lost. */
const ofShutOut = [
  ...withoutVolume,
  'volume-not-mounted',
  'volume-silent',
  'volume-unreadable',
  'volume-copies-missing',
  'volume-holds-process',
  'swarm-no-leader',
  'swarm-not-replicated',
  'swarm-fails',
  'port-closed',
  'action-fails',
  'task-hangs',
  'release-change-fails',
  'certificate-not-renewed',
  'service-unhealthy',
  'krill-off-volume',
] as const;

const ofStalledNode = [
  ...ofShutOut,
  'node-down',
  'node-hangs',
  'look-fails',
  'docker-down',
  'nginx-fails',
  'rsyncd-fails',
] as const;

/**
 * A new fault needs a row here, its code in a runbook, and a call of `fault` where it is found. Then
 * write the table of the manual: `KRILLMANAGER_WRITE=1 pnpm test fault-codes`.
 */
const table = {
  // The cluster, and what `status` finds by comparing nodes.
  'no-cluster': {
    means: 'This server is in no cluster',
    manual: 'runbooks/stopped.md',
    explains: ['krill-not-running'],
  },
  stopped: {
    means: '`krillmanager stop` has stopped the cluster',
    manual: 'runbooks/stopped.md',
    explains: ['service-surplus', ...ofAudit],
  },
  'node-down': {
    means: 'The agent of a node does not answer',
    manual: 'runbooks/node-down.md',
  },
  'node-hangs': {
    means: 'Only on the status page: the node that serves the page cannot check itself',
    manual: 'runbooks/agent-fails.md',
  },
  'node-removed': {
    means: 'The cluster has removed this server, or was recovered without it',
    manual: 'runbooks/node-removed.md',
    explains: ['no-cluster', 'service-missing'],
  },
  'node-doubted': {
    means: 'A server that cannot be authenticated claims that the cluster has removed this one',
    manual: 'runbooks/node-removed.md',
    explains: ['node-unverified', 'krill-not-running'],
  },
  'node-unverified': {
    means: 'A node answers on port 9655, but not over the mutual TLS of port 9654',
    manual: 'runbooks/node-cut-off.md',
    ofCluster: true,
  },
  'node-outdated': {
    means: 'A majority of the nodes in its list are in another cluster or epoch',
    manual: 'runbooks/node-removed.md',
  },
  'node-foreign': {
    means: 'A server at the address of a node is in another cluster or epoch',
    manual: 'runbooks/node-removed.md',
  },
  'address-taken': {
    means: "Another server has the address of an absent node, and fails GlusterFS's TLS handshake",
    manual: 'runbooks/node-down.md',
    ofCluster: true,
  },
  'node-cut-off': {
    means: 'A node does not reach a majority of the nodes with a brick',
    manual: 'runbooks/node-cut-off.md',
  },
  'disk-stalls': {
    means: "A node's disk does not finish writes, or is ten times slower than the others",
    manual: 'runbooks/node-degraded.md',
    explains: [...ofWaitingVolume, 'service-surplus'],
    explainsThere: ofStalledNode,
    ofCluster: true,
  },
  'node-unresponsive': {
    means: 'A server is up, but its GlusterFS and its agent answer all other nodes late',
    manual: 'runbooks/node-degraded.md',
    explains: [...ofWaitingVolume, 'service-surplus', 'node-unverified'],
    explainsThere: [...ofStalledNode, 'node-cut-off'],
    ofCluster: true,
  },
  'node-flaps': {
    means: 'A server has dropped off the network three times in two minutes',
    manual: 'runbooks/node-degraded.md',
    explains: [...ofWaitingVolume, 'service-surplus', 'node-unverified'],
    explainsThere: [...ofShutOut, 'node-down', 'node-cut-off'],
    ofCluster: true,
  },
  'brick-hangs': {
    means: "The process of a node's brick runs, and does not answer",
    manual: 'runbooks/node-degraded.md',
    explains: ofWaitingVolume,
    ofCluster: true,
  },
  'link-fails': {
    means: 'Two nodes that are up lose all packets between them, or the large ones',
    manual: 'runbooks/node-degraded.md',
    explains: [...ofWaitingVolume, 'service-surplus', 'node-unverified'],
    explainsThere: [...ofShutOut, 'node-down', 'node-cut-off'],
    ofCluster: true,
  },
  'node-shut-out': {
    means: 'A node, a brick or a link was degraded, and waits for its readmission',
    manual: 'runbooks/node-degraded.md',
    explainsThere: ofShutOut,
    ofCluster: true,
  },
  'node-unfinished': {
    means: 'A server of the list has not finished joining',
    manual: 'runbooks/init-unfinished.md',
    explains: ['service-missing', 'init-unfinished'],
  },
  'init-unfinished': {
    means: 'A command has begun to change the servers or their services, and has not finished',
    manual: 'runbooks/init-unfinished.md',
    ofCluster: true,
  },
  'release-differs': {
    means: 'A node has a different release from the others',
    manual: 'runbooks/init-unfinished.md',
  },
  'release-change-fails': {
    means: 'The agent cannot begin to install another release',
    manual: 'runbooks/init-unfinished.md',
  },
  'former-defaults': {
    means: 'The cluster waits for `krillmanager upgrade --defaults`, the last step of an upgrade',
    manual: 'runbooks/former-defaults.md',
    ofCluster: true,
  },

  // One server.
  'look-fails': {
    means: 'The agent cannot check its node',
    manual: 'runbooks/agent-fails.md',
  },
  'action-fails': {
    means: 'An action of the agent fails, or the agent refuses it',
    manual: 'runbooks/agent-fails.md',
    explains: ['service-missing'],
  },
  'task-fails': {
    means: 'A background task of the agent keeps failing',
    manual: 'runbooks/agent-fails.md',
  },
  'task-hangs': {
    means: 'A background task of the agent has missed its deadline',
    manual: 'runbooks/agent-fails.md',
  },
  'action-over-budget': {
    means: 'An automatic action has repeated too often, and waits',
    manual: 'runbooks/agent-fails.md',
  },
  'images-missing': {
    means: 'Images of the release are not loaded',
    manual: 'runbooks/docker-down.md',
    explains: ['service-missing'],
  },
  'image-damaged': {
    means: 'Docker has an image of the release, but its programs do not run',
    manual: 'runbooks/docker-down.md',
    explains: ['nginx-fails', 'rsyncd-fails', 'service-missing'],
  },
  'cluster-port-fails': {
    means: 'The agent cannot open its connections to the other agents',
    manual: 'runbooks/node-cut-off.md',
  },
  'firewall-fails': {
    means: 'The agent cannot set the firewall',
    manual: 'runbooks/port-taken.md',
  },
  'clients-blocked': {
    means: 'Another firewall on a node admits no clients',
    manual: 'runbooks/probe-fails.md',
  },
  'port-taken': {
    means: "Another program listens on Krill's port or on the agent's",
    manual: 'runbooks/port-taken.md',
  },
  'serving-port-taken': {
    means: 'Another program listens on a port of NGINX or rsyncd',
    manual: 'runbooks/port-taken.md',
    explains: ['nginx-fails', 'rsyncd-fails', 'service-missing', 'not-served', 'action-fails'],
  },
  'port-closed': {
    means: 'A firewall closes a port of another node',
    manual: 'runbooks/probe-fails.md',
  },
  'clock-wrong': {
    means: 'A clock differs from a majority of the others by more than 30 s',
    manual: 'runbooks/clock-wrong.md',
  },
  'clock-behind': {
    means: "The clock is or was behind Krill's data, and the CAs have not reissued yet",
    manual: 'runbooks/clock-wrong.md',
    explains: ['krill-not-publishing', ...ofAudit],
    ofCluster: true,
  },
  'clock-awaited': {
    means: 'Krill waits for a synchronised clock after a boot',
    manual: 'runbooks/clock-wrong.md',
    explains: ['krill-not-running'],
  },
  'reissue-fails': {
    means: 'A CA does not reissue its manifests',
    manual: 'runbooks/clock-wrong.md',
  },
  'disk-full': {
    means: 'Less than 3 % of a disk is free',
    manual: 'runbooks/disk-full.md',
    explains: ['task-fails'],
  },
  'permissions-wrong': {
    means: 'Our files have a wrong owner or mode, and the agent cannot repair that now',
    manual: 'runbooks/paths-changed.md',
  },
  'path-unusable': {
    means: 'One of our directories is a symbolic link, or the release is on a noexec mount',
    manual: 'runbooks/paths-changed.md',
    explains: ['task-fails'],
  },
  'docker-down': {
    means: 'Docker does not answer',
    manual: 'runbooks/docker-down.md',
    explains: ['nginx-fails', 'rsyncd-fails', 'service-missing'],
  },
  'swarm-state-outdated': {
    means: "dockerd crashes because its Raft log does not match the leader's",
    manual: 'runbooks/docker-down.md',
    explains: ['docker-down', 'nginx-fails', 'rsyncd-fails', 'service-missing'],
  },
  'docker-unsupported': {
    means: 'Docker has a version or a setting with which the services cannot run',
    manual: 'runbooks/docker-down.md',
    explains: [
      'docker-down',
      'action-fails',
      'images-missing',
      'nginx-fails',
      'rsyncd-fails',
      'service-missing',
    ],
  },
  'address-lost': {
    means: 'This server no longer has the address with which it joined',
    manual: 'runbooks/node-cut-off.md',
  },
  'address-duplicate': {
    means: 'Several nodes hold the same floating address',
    manual: 'runbooks/probe-fails.md',
  },
  'record-damaged': {
    means: 'A file of Krill Manager, on the volume or on a server, is not valid',
    manual: 'runbooks/agent-fails.md',
  },
  'swarm-no-leader': {
    means: 'The managers have no leader, or one that accepts no change',
    manual: 'runbooks/swarm-fails.md',
    explains: ['krill-not-running'],
    ofCluster: true,
  },
  'swarm-not-replicated': {
    means: "A manager does not replicate the Swarm's state, although Docker calls it reachable",
    manual: 'runbooks/swarm-fails.md',
  },
  'swarm-fails': {
    means: 'A node is not in the Swarm, or Docker reports another error of it',
    manual: 'runbooks/swarm-fails.md',
  },
  'swarm-locked': {
    means: 'Docker has restarted with autolock, and waits for the unlock key',
    manual: 'runbooks/swarm-fails.md',
    explains: ['swarm-fails', 'krill-not-running'],
  },
  'swarm-expired': {
    means: "A node's certificate for Docker Swarm has expired",
    manual: 'runbooks/swarm-fails.md',
  },
  'swarm-drained': {
    means: '`docker node update --availability` keeps Krill away from a node',
    manual: 'runbooks/swarm-fails.md',
    explains: ['krill-not-running'],
    ofCluster: true,
  },

  // The volume.
  'volume-no-quorum': {
    means: 'Too few complete bricks are up',
    manual: 'runbooks/volume-no-quorum.md',
    explains: [
      'node-down',
      'node-cut-off',
      'node-unfinished',
      'swarm-no-leader',
      'volume-not-mounted',
      'volume-silent',
      'volume-copies-missing',
      'volume-no-writes',
      'copy-down',
      'nothing-new',
      'krill-not-running',
      ...ofAudit,
    ],
    ofCluster: true,
  },
  'volume-not-mounted': {
    means: 'The volume is not mounted on a node',
    manual: 'runbooks/volume-not-mounted.md',
    explains: [...withoutVolume, 'krill-off-volume'],
  },
  'volume-records-lost': {
    means: 'GlusterFS on a node has lost its records of the volume',
    manual: 'runbooks/glusterfs-purged.md',
    explains: [...withoutVolume, 'krill-off-volume'],
  },
  'volume-silent': {
    means: 'The volume does not answer on a node',
    manual: 'runbooks/volume-not-mounted.md',
    explains: withoutVolume,
  },
  'volume-copies-missing': {
    means: 'A node reaches too few complete bricks',
    manual: 'runbooks/volume-no-quorum.md',
    explains: withoutVolume,
  },
  'volume-file-stale': {
    means: 'The bricks disagree about a file',
    manual: 'runbooks/bricks-differ.md',
  },
  'volume-unreadable': {
    means: 'A file on the volume cannot be read for another reason',
    manual: 'runbooks/volume-not-mounted.md',
  },
  'volume-no-writes': {
    means: 'The volume takes no writes',
    manual: 'runbooks/disk-full.md',
  },
  'volume-full': {
    means: 'Krill waits for disk space on the volume',
    manual: 'runbooks/disk-full.md',
    explains: ['volume-no-writes', 'krill-not-running'],
    ofCluster: true,
  },
  'volume-holds-process': {
    means: 'The volume keeps a killed process from exiting',
    manual: 'runbooks/volume-not-mounted.md',
  },
  'copy-down': {
    means: "A node's brick is down",
    manual: 'runbooks/brick-down.md',
  },
  'copies-differ': {
    means: 'The bricks differ in a file, and no automatic repair has succeeded',
    manual: 'runbooks/bricks-differ.md',
    ofCluster: true,
  },
  'survivors-differ': {
    means: 'A brick is absent, the running ones differ, and they are not repaired automatically',
    manual: 'runbooks/survivors-differ.md',
    ofCluster: true,
  },
  'brick-outvoted': {
    means: 'The other bricks were reverted, and accepted changes while this newer one was down',
    manual: 'runbooks/bricks-differ.md',
  },
  'brick-barred': {
    means: 'A brick is kept offline, because its changes were given up or its disk was replaced',
    manual: 'runbooks/brick-barred.md',
    explainsThere: ofShutOut,
    ofCluster: true,
  },
  'copies-not-healing': {
    means: 'All bricks run, and their heal has made no progress for 15 minutes',
    manual: 'runbooks/brick-not-healing.md',
    ofCluster: true,
  },
  'glusterd-fails': {
    means: 'glusterd does not start',
    manual: 'runbooks/brick-down.md',
    explains: ['copy-down', 'volume-not-mounted'],
  },
  'peer-rejected': {
    means: 'GlusterFS on two servers reject each other',
    manual: 'runbooks/brick-down.md',
  },
  'gluster-unprepared': {
    means: 'The agent cannot prepare its server for GlusterFS',
    manual: 'runbooks/agent-fails.md',
  },

  // What clients get.
  'nginx-fails': {
    means: 'NGINX does not serve the notification file',
    manual: 'runbooks/service-fails.md',
    explains: ['service-missing'],
  },
  'nginx-reload-fails': {
    means: 'NGINX does not load its new files',
    manual: 'runbooks/service-fails.md',
  },
  'rsyncd-fails': {
    means: 'rsyncd does not answer',
    manual: 'runbooks/service-fails.md',
    explains: ['service-missing'],
  },
  'rsyncd-full': {
    means: 'rsyncd has reached its connection limit',
    manual: 'runbooks/requests-fail.md',
    explains: ['rsyncd-fails'],
  },
  'not-served': {
    means: "A node's NGINX or rsyncd answers, but not with the published files",
    manual: 'runbooks/service-fails.md',
  },
  'service-unhealthy': {
    means: 'The health check of a service fails',
    manual: 'runbooks/service-fails.md',
    explains: ['service-missing'],
  },
  'service-missing': {
    means: 'A service does not run on a node',
    manual: 'runbooks/service-fails.md',
  },
  'service-surplus': {
    means: 'A service runs on more nodes than it should',
    manual: 'runbooks/service-fails.md',
  },
  'update-held': {
    means: 'An update waits for `krillmanager accept`',
    manual: 'runbooks/update-held.md',
    explains: ['node-behind'],
    ofCluster: true,
  },
  'nothing-new': {
    means: 'krillsync cannot copy what Krill has published',
    manual: 'runbooks/node-behind.md',
    explains: ['node-behind', ...ofAudit],
  },
  'node-aside': {
    means: 'A node cannot get new content, and refuses clients',
    manual: 'runbooks/node-behind.md',
    explains: ['node-behind'],
  },
  'node-behind': {
    means: 'A node serves an older serial than the others',
    manual: 'runbooks/node-behind.md',
  },
  'rsync-module-missing': {
    means: 'A mirror does not serve an rsync module of its origin',
    manual: 'runbooks/node-behind.md',
  },
  'rsync-behind': {
    means: 'rsync clients get an older serial, or nothing',
    manual: 'runbooks/node-behind.md',
  },
  'content-expired': {
    means: 'All manifests of a node have expired',
    manual: 'runbooks/content-expired.md',
    explains: ofAudit,
  },

  // Krill.
  'krill-not-running': {
    means: 'Krill runs on no node that answers, and no other fault says why',
    manual: 'runbooks/krill-down.md',
  },
  'krill-ends': {
    means: 'Krill keeps crashing',
    manual: 'runbooks/krill-down.md',
    explains: ['krill-not-running'],
  },
  'krill-silent': {
    means: 'Krill runs, and does not answer',
    manual: 'runbooks/krill-hangs.md',
    explains: ['krill-unchecked', 'krill-not-publishing', 'krill-not-running'],
  },
  'krill-unchecked': {
    means: 'Krill runs, but its supervisor cannot check it',
    manual: 'runbooks/krill-hangs.md',
  },
  'krill-not-publishing': {
    means: 'Krill accepts changes, and does not publish them',
    manual: 'runbooks/krill-hangs.md',
    explains: ofAudit,
  },
  'ca-half-deleted': {
    means: 'The deletion of a CA was interrupted',
    manual: 'runbooks/roas-invalid.md',
  },
  'ca-lost': {
    means: 'Krill has the objects of a CA, but not its directory',
    manual: 'runbooks/data-damaged.md',
  },
  'child-certificate-lost': {
    means: 'A child that was suspended once has no certificate, and the repair fails',
    manual: 'runbooks/publishers-silent.md',
  },
  'ca-exchange-fails': {
    means: 'A CA does not reach its parent or repository',
    manual: 'runbooks/ca-exchange-fails.md',
  },
  'revocation-waits': {
    means: "A CA keeps its old key, because the new key's objects are not published",
    manual: 'runbooks/ca-exchange-fails.md',
  },
  'object-refused': {
    means: "Validators refuse RRDP for all CAs, because of one publisher's object",
    manual: 'runbooks/object-refused.md',
    explains: ['not-served'],
    ofCluster: true,
  },
  'object-removed': {
    means:
      'An object that validators refuse was removed, or refused by Krill, within the last hour',
    manual: 'runbooks/object-refused.md',
  },
  'publisher-too-large': {
    means: "A publisher will fill Krill's memory or the disk if it keeps growing",
    manual: 'runbooks/near-limit.md',
  },
  'repository-too-large': {
    means: "All publishers together nearly fill Krill's memory",
    manual: 'runbooks/near-limit.md',
  },
  'roas-invalid': {
    means: 'Relying parties do not get the ROAs that a CA has configured',
    manual: 'runbooks/roas-invalid.md',
    ofCluster: true,
  },
  'objects-invalid': {
    means: 'Relying parties do not get the ASPAs or router keys that a CA has configured',
    manual: 'runbooks/roas-invalid.md',
    ofCluster: true,
  },
  'ca-cannot-sign': {
    means: 'A CA lacks a key, or is late with its next manifest',
    manual: 'runbooks/roas-invalid.md',
    ofCluster: true,
  },
  'audit-fails': {
    means: 'The audit has not finished for half an hour',
    manual: 'runbooks/not-checked.md',
    explains: ['roas-unchecked'],
    ofCluster: true,
  },
  'roas-unchecked': {
    means: 'Some ROAs, ASPAs or router keys have not been validated for six hours',
    manual: 'runbooks/not-checked.md',
    ofCluster: true,
  },
  'data-damaged': {
    means: "Files of Krill's data are empty or missing",
    manual: 'runbooks/data-damaged.md',
    explains: ['krill-ends', 'krill-not-running', ...ofAudit],
    ofCluster: true,
  },
  'key-lost': {
    means: 'Krill uses a private key of which no running node has an intact copy',
    manual: 'runbooks/key-lost.md',
    ofCluster: true,
  },
  'data-empty': {
    means: 'Krill was initialised, but its data directory is empty',
    manual: 'runbooks/data-damaged.md',
    explains: ['krill-not-running'],
  },
  'krill-off-volume': {
    means: "Krill's directory is not on the volume",
    manual: 'runbooks/volume-not-mounted.md',
    explains: ['krill-not-running'],
  },
  'krill-unprepared': {
    means: 'The volume has no sentinel or no settings for Krill',
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-foreign-volume': {
    means: 'The volume belongs to another cluster',
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-no-record': {
    means: 'Krill has data, but no record of its initialisation',
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-record-damaged': {
    means: 'A record in `krill/guard` is not valid',
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-state-unknown': {
    means: 'A later release has written the record of the initialisation',
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-no-token': {
    means: "The token of Krill's administrator is missing",
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-settings-fail': {
    means: 'Krill does not start with new settings, or its secret settings are missing',
    manual: 'runbooks/krill-down.md',
    explains: ['krill-ends', 'krill-not-running'],
  },
  'krill-files-missing': {
    means: 'A node lacks a file of `krill.files`, so Krill cannot fail over to it',
    manual: 'runbooks/krill-down.md',
  },
  'krill-no-permit': {
    means: '`init` has not permitted an initialisation',
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-init-failed': {
    means: "Krill's initialisation has failed",
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-init-interrupted': {
    means: "Krill's initialisation cannot be resumed",
    manual: 'runbooks/krill-not-started.md',
    explains: ['krill-not-running'],
  },
  'krill-locked': {
    means: 'Another Krill holds the locks',
    manual: 'runbooks/krill-down.md',
    explains: ['krill-not-running'],
  },
  'krill-refused': {
    means: 'The supervisor does not start Krill, and its report has no valid code',
    manual: 'runbooks/krill-down.md',
    explains: ['krill-not-running'],
  },

  // Certificates, backups and logs.
  'certificate-dates': {
    means: "NGINX's certificate expires soon, has expired, or is not valid yet",
    manual: 'runbooks/certificate.md',
  },
  'certificate-untrusted': {
    means: "Clients cannot verify NGINX's certificate",
    manual: 'runbooks/certificate.md',
  },
  'certificate-not-renewed': {
    means: "The cluster's own TLS CA does not renew a certificate",
    manual: 'runbooks/certificate.md',
  },
  'certificate-not-issued': {
    means: 'The ACME server has issued no certificate',
    manual: 'runbooks/certificate.md',
  },
  'certificate-files-refused': {
    means: 'Your certificate files are not used',
    manual: 'runbooks/certificate.md',
  },
  'certificate-files-lost': {
    means: 'No server has your certificate files',
    manual: 'runbooks/certificate.md',
  },
  'backup-fails': {
    means: 'A node makes no backups',
    manual: 'runbooks/backup-fails.md',
  },
  'backup-not-copied': {
    means: 'Backups do not reach `backup.remote`',
    manual: 'runbooks/backup-fails.md',
  },
  'backup-not-encrypted': {
    means: 'Uploads have stopped, because `backup.remote` would get the keys in cleartext',
    manual: 'runbooks/backup-fails.md',
  },
  'logs-not-copied': {
    means: 'Logs do not reach `log.remote`',
    manual: 'runbooks/backup-fails.md',
  },
  'logs-not-rotated': {
    means: 'The access logs are not rotated',
    manual: 'runbooks/backup-fails.md',
  },

  // Without a code of its own.
  other: {
    means:
      'Krill has too many problems to list, or its supervisor has reported one without a valid code',
    manual: 'runbooks/other.md',
    explains: ['service-missing'],
  },
} as const;

export type FaultCode = keyof typeof table;

/** All codes of this release. Programs rely on them, so a code never gets another meaning. */
export const faultCodes: Readonly<Record<FaultCode, Row<FaultCode>>> = table;

/** A code of a later release has the row of `other`. */
export const rowOf = (code: string): Row<string> =>
  faultCodes[Object.hasOwn(faultCodes, code) ? (code as FaultCode) : 'other'];
