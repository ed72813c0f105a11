interface Row<Code> {
  /** For the table in the reference. */
  readonly means: string;
  /** Page and heading, below docs/. */
  readonly manual: string;
  /** Its consequences on the same node. They are not shown while it lasts. */
  readonly explains?: readonly Code[];
  /** Its consequences on the nodes that it is `about`. */
  readonly explainsThere?: readonly Code[];
  /** It is one fault, whichever nodes report it. It explains its consequences on all nodes. */
  readonly ofCluster?: true;
}

/** A node that lacks the volume also takes its copy for down, and cannot start krillsync. */
const withoutVolume = [
  'copy-down',
  'nothing-new',
  'node-behind',
  'service-missing',
  'task-fails',
] as const;

/** The audit sees the end of every chain of faults. */
const ofAudit = ['roas-invalid', 'objects-invalid', 'ca-cannot-sign', 'audit-fails'] as const;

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
 * A new fault needs a row here, and a call of `fault` where it is found. Then write the table of the
 * manual: `KRILLMANAGER_WRITE=1 pnpm test fault-codes`.
 */
const table = {
  // The cluster, and what `status` finds by comparing nodes.
  'no-cluster': {
    means: 'This server is in no cluster',
    manual: 'install.md#4-form-the-cluster',
    explains: ['krill-not-running'],
  },
  stopped: {
    means: '`krillmanager stop` has stopped the cluster',
    manual: 'operations.md#start-stop-restart',
    explains: ['service-surplus', ...ofAudit],
  },
  'node-down': {
    means: 'The agent of a node does not answer',
    manual: 'troubleshooting.md#a-node-dies',
  },
  'node-hangs': {
    means: 'Only on the status page: the node that makes it cannot check itself',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
  },
  'node-removed': {
    means: 'The cluster went on without this server',
    manual: 'troubleshooting.md#a-removed-node-boots-again',
    explains: ['no-cluster', 'service-missing'],
  },
  'node-doubted': {
    means:
      'An answer that cannot be authenticated says that the cluster went on without this server',
    manual: 'troubleshooting.md#a-removed-node-boots-again',
    explains: ['node-unverified', 'krill-not-running'],
  },
  'node-unverified': {
    means: 'A node answers on port 9655, but not over the mutual TLS of port 9654',
    manual: 'troubleshooting.md#a-node-is-not-authenticated',
    ofCluster: true,
  },
  'node-outdated': {
    means: 'Most nodes of its list are in another cluster or epoch',
    manual: 'troubleshooting.md#a-server-comes-back-to-a-new-cluster',
  },
  'node-foreign': {
    means: 'A server at the address of a node is in another cluster or epoch',
    manual: 'troubleshooting.md#a-server-comes-back-to-a-new-cluster',
  },
  'node-cut-off': {
    means: 'A node does not reach most nodes with a brick',
    manual: 'troubleshooting.md#a-node-is-cut-off',
  },
  'disk-stalls': {
    means: "A node's disk does not finish writes, or is ten times slower than the others",
    manual: 'troubleshooting.md#a-node-is-degraded',
    explains: [...ofWaitingVolume, 'service-surplus'],
    explainsThere: ofStalledNode,
    ofCluster: true,
  },
  'node-unresponsive': {
    means: 'A server is up, but its GlusterFS and its agent answer all other nodes late',
    manual: 'troubleshooting.md#a-node-is-degraded',
    explains: [...ofWaitingVolume, 'service-surplus', 'node-unverified'],
    explainsThere: [...ofStalledNode, 'node-cut-off'],
    ofCluster: true,
  },
  'node-flaps': {
    means: 'A server has dropped off the network three times in two minutes',
    manual: 'troubleshooting.md#a-node-is-degraded',
    explains: [...ofWaitingVolume, 'service-surplus', 'node-unverified'],
    explainsThere: [...ofShutOut, 'node-down', 'node-cut-off'],
    ofCluster: true,
  },
  'brick-hangs': {
    means: "The process of a node's brick runs, and does not answer",
    manual: 'troubleshooting.md#a-node-is-degraded',
    explains: ofWaitingVolume,
    ofCluster: true,
  },
  'link-fails': {
    means: 'Two nodes that are up lose all packets between them, or the large ones',
    manual: 'troubleshooting.md#a-node-is-degraded',
    explains: [...ofWaitingVolume, 'service-surplus', 'node-unverified'],
    explainsThere: [...ofShutOut, 'node-down', 'node-cut-off'],
    ofCluster: true,
  },
  'node-shut-out': {
    means: 'A node, a brick or a link was degraded, and waits for its readmission',
    manual: 'troubleshooting.md#a-node-is-degraded',
    explainsThere: ofShutOut,
    ofCluster: true,
  },
  'node-unfinished': {
    means: 'A server of the list has not finished joining',
    manual: 'troubleshooting.md#an-init-was-interrupted',
    explains: ['service-missing', 'init-unfinished'],
  },
  'init-unfinished': {
    means: 'A command has begun to change the servers or their services, and has not finished',
    manual: 'troubleshooting.md#an-init-was-interrupted',
    ofCluster: true,
  },
  'release-differs': {
    means: 'A node has another release than most',
    manual: 'upgrading.md#by-package-or-by-hand',
  },
  'release-change-fails': {
    means: 'The agent cannot begin to install another release',
    manual: 'upgrading.md#with-the-archive-of-a-release',
  },

  // One server.
  'look-fails': {
    means: 'The agent cannot check its node',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
  },
  'action-fails': {
    means: 'An action of the agent fails, or the agent refuses it',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
    explains: ['service-missing'],
  },
  'task-fails': {
    means: 'A background task of the agent keeps failing',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
  },
  'task-hangs': {
    means: 'A background task of the agent has missed its deadline',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
  },
  'action-over-budget': {
    means: 'An automatic action has repeated too often, and waits',
    manual: 'events.md#budgets',
  },
  'images-missing': {
    means: 'Images of the release are not loaded',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
    explains: ['service-missing'],
  },
  'image-damaged': {
    means: 'Docker has an image of the release, but its programs do not run',
    manual: 'troubleshooting.md#dockers-files-were-deleted',
    explains: ['nginx-fails', 'rsyncd-fails', 'service-missing'],
  },
  'cluster-port-fails': {
    means: 'The agent cannot open its connections to the other agents',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
  },
  'firewall-fails': {
    means: 'The agent cannot set the firewall',
    manual: 'reference.md#ports',
  },
  'port-taken': {
    means: "Another program listens on Krill's port or on the agent's",
    manual: 'troubleshooting.md#another-program-has-a-port',
  },
  'serving-port-taken': {
    means: 'Another program listens on a port of NGINX or rsyncd',
    manual: 'troubleshooting.md#another-program-has-a-port',
    explains: ['nginx-fails', 'rsyncd-fails', 'service-missing', 'not-served', 'action-fails'],
  },
  'port-closed': {
    means: 'A firewall closes a port of another node',
    manual: 'troubleshooting.md#a-servers-packet-filter-keeps-clients-out',
  },
  'clock-wrong': {
    means: 'A clock differs from most others by more than 30 s',
    manual: 'troubleshooting.md#a-clock-is-wrong',
  },
  'clock-behind': {
    means: "The clock is or was behind Krill's data, and the CAs have not reissued yet",
    manual: 'snapshots-and-clocks.md#a-clock-jumps',
    explains: ['krill-not-publishing', ...ofAudit],
    ofCluster: true,
  },
  'clock-awaited': {
    means: 'Krill waits for a synchronised clock after a boot',
    manual: 'snapshots-and-clocks.md#a-clock-jumps',
    explains: ['krill-not-running'],
  },
  'reissue-fails': {
    means: 'A CA does not reissue its manifests',
    manual: 'snapshots-and-clocks.md#reissue',
  },
  'disk-full': {
    means: 'Less than 3 % of a disk is free',
    manual: 'troubleshooting.md#a-disk-fills-up',
    explains: ['task-fails'],
  },
  'docker-down': {
    means: 'Docker does not answer',
    manual: 'troubleshooting.md#docker-does-not-answer',
    explains: ['nginx-fails', 'rsyncd-fails', 'service-missing'],
  },
  'swarm-state-outdated': {
    means: "dockerd crashes because its Raft log does not match the leader's",
    manual: 'snapshots-and-clocks.md#some-servers-are-reverted',
    explains: ['docker-down', 'nginx-fails', 'rsyncd-fails', 'service-missing'],
  },
  'docker-unsupported': {
    means: 'Docker has a version or a setting with which the services cannot run',
    manual: 'troubleshooting.md#docker-does-not-answer',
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
    manual: 'troubleshooting.md#a-server-has-another-address',
  },
  'address-duplicate': {
    means: 'Several nodes hold the same floating address',
    manual: 'service-address.md#floating-address',
  },
  'record-damaged': {
    means: 'A file of Krill Manager, on the volume or on a server, is not valid',
    manual: 'troubleshooting.md#a-record-is-damaged',
  },
  'swarm-no-leader': {
    means: 'The managers have no leader',
    manual: 'troubleshooting.md#no-swarm-manager-can-be-reached',
    explains: ['krill-not-running'],
    ofCluster: true,
  },
  'swarm-fails': {
    means: 'Docker reports another error of the Swarm',
    manual: 'troubleshooting.md#no-swarm-manager-can-be-reached',
  },
  'swarm-locked': {
    means: 'Docker has restarted with autolock, and waits for the unlock key',
    manual: 'troubleshooting.md#the-swarm-is-locked',
    explains: ['swarm-fails', 'krill-not-running'],
  },
  'swarm-expired': {
    means: "A node's certificate for Docker Swarm has expired",
    manual: 'troubleshooting.md#all-servers-were-off-for-more-than-90-days',
  },
  'swarm-drained': {
    means: '`docker node update --availability` keeps Krill away from a node',
    manual: 'troubleshooting.md#a-node-was-drained-in-docker',
    explains: ['krill-not-running'],
    ofCluster: true,
  },

  // The volume.
  'volume-no-quorum': {
    means: 'Too few complete bricks are up',
    manual: 'troubleshooting.md#the-volume-loses-its-quorum',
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
    manual: 'troubleshooting.md#the-volume-is-not-mounted',
    explains: [...withoutVolume, 'krill-off-volume'],
  },
  'volume-silent': {
    means: 'The volume does not answer on a node',
    manual: 'troubleshooting.md#one-node-loses-the-volume',
    explains: withoutVolume,
  },
  'volume-copies-missing': {
    means: 'A node reaches too few complete bricks',
    manual: 'troubleshooting.md#the-volume-loses-its-quorum',
    explains: withoutVolume,
  },
  'volume-file-stale': {
    means: 'The bricks disagree about a file',
    manual: 'troubleshooting.md#the-copies-disagree-about-a-file',
  },
  'volume-unreadable': {
    means: 'A file on the volume cannot be read for another reason',
    manual: 'troubleshooting.md#one-node-loses-the-volume',
  },
  'volume-no-writes': {
    means: 'The volume takes no writes',
    manual: 'troubleshooting.md#the-volume-is-full',
  },
  'volume-full': {
    means: 'Krill waits for disk space on the volume',
    manual: 'troubleshooting.md#the-volume-is-full',
    explains: ['volume-no-writes', 'krill-not-running'],
    ofCluster: true,
  },
  'volume-holds-process': {
    means: 'The volume keeps a killed process from exiting',
    manual: 'troubleshooting.md#a-killed-process-does-not-end',
  },
  'copy-down': {
    means: "A node's brick is down",
    manual: 'troubleshooting.md#the-process-of-a-copy-ends',
  },
  'copies-differ': {
    means: 'The bricks differ in a file, and no automatic repair has succeeded',
    manual: 'troubleshooting.md#the-copies-disagree-about-a-file',
    ofCluster: true,
  },
  'brick-outvoted': {
    means: 'The other bricks were reverted, and went on while this newer one was down',
    manual: 'snapshots-and-clocks.md#some-servers-are-reverted',
  },
  'copies-not-healing': {
    means: 'All bricks run, and their healing has stood still for 15 minutes',
    manual: 'troubleshooting.md#a-copy-does-not-heal',
    ofCluster: true,
  },
  'glusterd-fails': {
    means: 'glusterd does not start',
    manual: 'troubleshooting.md#the-process-of-a-copy-ends',
    explains: ['copy-down', 'volume-not-mounted'],
  },
  'peer-rejected': {
    means: 'GlusterFS on two servers reject each other',
    manual: 'troubleshooting.md#glusterfs-rejects-a-server',
  },
  'gluster-unprepared': {
    means: 'The agent cannot prepare its server for GlusterFS',
    manual: 'troubleshooting.md#the-agent-cannot-do-its-work',
  },

  // What clients get.
  'nginx-fails': {
    means: 'NGINX does not give the notification',
    manual: 'troubleshooting.md#a-service-fails',
    explains: ['service-missing'],
  },
  'nginx-reload-fails': {
    means: 'NGINX does not load its new files',
    manual: 'troubleshooting.md#nginx-refuses-its-configuration-or-certificate',
  },
  'rsyncd-fails': {
    means: 'rsyncd does not answer',
    manual: 'troubleshooting.md#a-service-fails',
    explains: ['service-missing'],
  },
  'rsyncd-full': {
    means: 'rsyncd has reached its connection limit',
    manual: 'serving.md#rsyncd',
    explains: ['rsyncd-fails'],
  },
  'not-served': {
    means: "A node's NGINX or rsyncd answers, but not with the published files",
    manual: 'audit.md#each-node-probes-itself',
  },
  'service-unhealthy': {
    means: 'The health check of a service fails',
    manual: 'troubleshooting.md#a-service-fails',
    explains: ['service-missing'],
  },
  'service-missing': {
    means: 'A service does not run on a node',
    manual: 'troubleshooting.md#a-service-fails',
  },
  'service-surplus': {
    means: 'A service runs on more nodes than it should',
    manual: 'troubleshooting.md#a-service-fails',
  },
  'update-held': {
    means: 'An update waits for `krillmanager accept`',
    manual: 'holds.md#an-update-is-held',
    explains: ['node-behind'],
    ofCluster: true,
  },
  'nothing-new': {
    means: 'krillsync does not take what Krill writes',
    manual: 'troubleshooting.md#krillsync-does-not-take-what-krill-writes',
    explains: ['node-behind', ...ofAudit],
  },
  'node-aside': {
    means: 'A node cannot be current, and refuses clients',
    manual: 'serving.md#a-node-steps-aside',
    explains: ['node-behind'],
  },
  'node-behind': {
    means: 'A node serves an older serial than the others',
    manual: 'troubleshooting.md#a-node-stays-behind-the-others',
  },
  'rsync-module-missing': {
    means: 'A mirror does not serve an rsync module of its origin',
    manual: 'mirrors.md#several-rsync-modules',
  },
  'rsync-behind': {
    means: 'rsync clients get an older serial, or nothing',
    manual: 'troubleshooting.md#rsync-clients-get-less-than-rrdp-clients',
  },
  'content-expired': {
    means: 'All manifests of a node have expired',
    manual: 'troubleshooting.md#all-manifests-of-a-node-have-expired',
    explains: ofAudit,
  },

  // Krill.
  'krill-not-running': {
    means: 'Krill runs on no node that answers, and no other fault says why',
    manual: 'troubleshooting.md#none-of-these',
  },
  'krill-ends': {
    means: 'Krill keeps crashing',
    manual: 'troubleshooting.md#none-of-these',
    explains: ['krill-not-running'],
  },
  'krill-silent': {
    means: 'Krill runs, and does not answer',
    manual: 'troubleshooting.md#krill-hangs',
    explains: ['krill-unchecked', 'krill-not-publishing', 'krill-not-running'],
  },
  'krill-unchecked': {
    means: 'Krill runs, and its problems are not known',
    manual: 'troubleshooting.md#the-state-of-krill-is-not-known',
  },
  'krill-not-publishing': {
    means: 'Krill accepts changes, and does not publish them',
    manual: 'troubleshooting.md#krill-accepts-changes-but-does-not-publish-them',
    explains: ofAudit,
  },
  'ca-half-deleted': {
    means: 'The deletion of a CA was interrupted',
    manual: 'troubleshooting.md#the-deletion-of-a-ca-was-interrupted',
  },
  'ca-lost': {
    means: 'Krill has the objects of a CA, but not its directory',
    manual: 'troubleshooting.md#the-directory-of-a-ca-is-missing',
  },
  'child-certificate-lost': {
    means: 'A child that was suspended once has no certificate, and the repair fails',
    manual: 'host-a-customer.md#after-a-suspension',
  },
  'ca-exchange-fails': {
    means: 'A CA does not reach its parent or repository',
    manual: 'troubleshooting.md#a-ca-does-not-reach-its-parent-or-repository',
  },
  'revocation-waits': {
    means: "A CA keeps its old key, because the new key's objects are not published",
    manual: 'tasks-in-krill.md#the-old-key-is-not-revoked',
  },
  'object-refused': {
    means: "Validators refuse RRDP for all CAs, because of one publisher's object",
    manual: 'host-a-customer.md#objects-that-validators-refuse',
    explains: ['not-served'],
    ofCluster: true,
  },
  'object-removed': {
    means: 'Such an object was removed, or Krill refused it, within the last hour',
    manual: 'host-a-customer.md#objects-that-validators-refuse',
  },
  'publisher-too-large': {
    means: "A publisher will fill Krill's memory or the disk if it keeps growing",
    manual: 'host-a-customer.md#a-publisher-that-keeps-growing',
  },
  'repository-too-large': {
    means: "All publishers together nearly fill Krill's memory",
    manual: 'host-a-customer.md#a-publisher-that-keeps-growing',
  },
  'roas-invalid': {
    means: 'Relying parties do not get the ROAs that a CA has configured',
    manual: 'audit.md#roas-are-missing-or-left-over',
    ofCluster: true,
  },
  'objects-invalid': {
    means: 'Relying parties do not get the ASPAs or router keys that a CA has configured',
    manual: 'audit.md#roas-are-missing-or-left-over',
    ofCluster: true,
  },
  'ca-cannot-sign': {
    means: 'A CA lacks a key, or is late with its next manifest',
    manual: 'audit.md#a-ca-publishes-no-new-manifests',
    ofCluster: true,
  },
  'audit-fails': {
    means: 'The audit has not finished for half an hour',
    manual: 'audit.md#when-it-runs',
    ofCluster: true,
  },
  'data-damaged': {
    means: "Files of Krill's data are empty",
    manual: 'troubleshooting.md#its-data-is-damaged',
    explains: ['krill-ends', 'krill-not-running', ...ofAudit],
    ofCluster: true,
  },
  'data-empty': {
    means: 'Krill was initialised, but its data directory is empty',
    manual: 'troubleshooting.md#it-was-initialised-but-its-data-directory-is-empty',
    explains: ['krill-not-running'],
  },
  'krill-off-volume': {
    means: "Krill's directory is not on the volume",
    manual: 'troubleshooting.md#its-directory-is-not-on-the-replicated-volume',
    explains: ['krill-not-running'],
  },
  'krill-unprepared': {
    means: 'The volume has no sentinel or no settings for Krill',
    manual: 'troubleshooting.md#the-volume-has-no-sentinel',
    explains: ['krill-not-running'],
  },
  'krill-foreign-volume': {
    means: 'The volume belongs to another cluster',
    manual: 'troubleshooting.md#the-volume-belongs-to-cluster-',
    explains: ['krill-not-running'],
  },
  'krill-no-record': {
    means: 'Krill has data, but no record of its initialisation',
    manual: 'troubleshooting.md#there-is-a-repository-but-no-record-that-it-was-initialised-here',
    explains: ['krill-not-running'],
  },
  'krill-record-damaged': {
    means: 'A record in `krill/guard` is not valid',
    manual: 'troubleshooting.md#-is-damaged',
    explains: ['krill-not-running'],
  },
  'krill-state-unknown': {
    means: 'A later release has written the record of the initialisation',
    manual: 'troubleshooting.md#its-recorded-state--is-not-known',
    explains: ['krill-not-running'],
  },
  'krill-no-token': {
    means: "The token of Krill's administrator is missing",
    manual: 'troubleshooting.md#the-token-of-krills-administrator-is-missing',
    explains: ['krill-not-running'],
  },
  'krill-settings-fail': {
    means: 'Krill does not start with new settings, or its secret settings are missing',
    manual: 'krill-settings.md#if-krill-does-not-start',
    explains: ['krill-ends', 'krill-not-running'],
  },
  'krill-files-missing': {
    means: 'A node lacks a file of `krill.files`, so Krill cannot fail over to it',
    manual: 'hsm.md#every-node-needs-the-files',
  },
  'krill-no-permit': {
    means: '`init` has not permitted an initialisation',
    manual: 'troubleshooting.md#no-initialisation-was-permitted',
    explains: ['krill-not-running'],
  },
  'krill-init-failed': {
    means: "Krill's initialisation has failed",
    manual: 'troubleshooting.md#its-initialisation-failed-',
    explains: ['krill-not-running'],
  },
  'krill-init-interrupted': {
    means: "Krill's initialisation cannot be resumed",
    manual: 'troubleshooting.md#an-initialisation-was-interrupted-and-cannot-be-resumed',
    explains: ['krill-not-running'],
  },
  'krill-locked': {
    means: 'Another Krill holds the locks',
    manual: 'troubleshooting.md#another-krill-holds-the-locks',
    explains: ['krill-not-running'],
  },
  'krill-refused': {
    means: 'A supervisor from before 1.1.0 does not start Krill',
    manual: 'troubleshooting.md#when-krill-does-not-start',
    explains: ['krill-not-running'],
  },

  // Certificates, backups and logs.
  'certificate-dates': {
    means: "NGINX's certificate expires soon, has expired, or is not valid yet",
    manual: 'certificates.md#in-every-mode',
  },
  'certificate-untrusted': {
    means: "Clients cannot verify NGINX's certificate",
    manual: 'certificates.md#in-every-mode',
  },
  'certificate-not-renewed': {
    means: "The cluster's own TLS CA does not renew a certificate",
    manual: 'certificates.md#of-the-clusters-own-authority-tlsmode-private',
  },
  'certificate-not-issued': {
    means: 'The ACME server has issued no certificate',
    manual: 'certificates.md#of-a-public-authority-tlsmode-acme',
  },
  'certificate-files-refused': {
    means: 'Your certificate files are not used',
    manual: 'certificates.md#your-own-tlsmode-own',
  },
  'certificate-files-lost': {
    means: 'No server has your certificate files',
    manual: 'certificates.md#your-own-tlsmode-own',
  },
  'backup-fails': {
    means: 'A node makes no backups',
    manual: 'backup-and-restore.md#backup',
  },
  'backup-not-copied': {
    means: 'Backups do not reach `backup.remote`',
    manual: 'backup-and-restore.md#off-site',
  },
  'logs-not-copied': {
    means: 'Logs do not reach `log.remote`',
    manual: 'logs.md#keep-logs-elsewhere',
  },
  'logs-not-rotated': {
    means: 'The access logs are not rotated',
    manual: 'logs.md#logs',
  },

  // Without a code of its own.
  other: {
    means:
      'An agent from before 1.1.0 has sent only a text, or Krill has too many problems to list',
    manual: 'reference.md#faults',
    explains: ['service-missing'],
  },
} as const;

export type FaultCode = keyof typeof table;

/** All codes of this release. Programs rely on them, so a code never gets another meaning. */
export const faultCodes: Readonly<Record<FaultCode, Row<FaultCode>>> = table;

/** A code of a later release has the row of `other`. */
export const rowOf = (code: string): Row<string> =>
  faultCodes[Object.hasOwn(faultCodes, code) ? (code as FaultCode) : 'other'];
