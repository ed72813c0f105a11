import { contentHash } from '../base/canonical-json.ts';
import { mebibyte } from '../base/units.ts';
import { comparesWithBgp, defaultOf, removesRefusedObjects } from '../config/changed-defaults.ts';
import { ownKrillSettings } from '../config/krill-settings.ts';
import { limits } from '../config/limits.ts';
import { krillUid, onVolume, paths, supervisorReports } from '../config/paths.ts';
import { executable, type Release, releaseDir } from '../config/services.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { restartsOf } from '../config/settings.ts';
import { type BindMount, readable, type SingletonSpec, tmpfs, writable } from './container-spec.ts';

export const krillLabel = 'krill';
/** The label on a node that may run Krill, and on one that is spared as the Swarm's leader. */
export const krillLabelValues = { ok: 'ok', leads: 'leads' } as const;

/** Exists in Krill's container while the supervisor waits for locks, a remedy or a busy Krill. */
export const krillWaiting = '/tmp/waiting';

/** What the supervisor tells the agent, which then keeps requests from a Krill that is about to exit. */
export type KrillPhase = 'running' | 'stopping' | 'killed';

/** The event for a Krill whose supervisor has left a phase behind. */
export const killedWithSupervisor = 'Krill has exited: its supervisor or its container was killed';

/** How long Krill may take to finish its calls and exit. The next Krill waits for the locks meanwhile. */
export const krillStopSeconds = 30;
/** The supervisor then releases the locks. A hanging volume can delay this. */
const lockReleaseSeconds = 10;
/** After this time, Docker kills a container that it stops. */
export const krillGraceSeconds = krillStopSeconds + lockReleaseSeconds;

const checkPauseSeconds = 4;
const checkTimeoutSeconds = 5;
const roundsWhileHealthy = 12;

/**
 * Each check by Docker starts `runc`, and syncs the container's state to the disk. So after a success,
 * one check asks Krill every 5 s for a minute, and ends at the first failure. Docker before 25 has no
 * separate interval for the start, so from the second check on, the pause is inside the check.
 * /tmp/checked marks that a check has run before, and /tmp/healthy that the last one has succeeded.
 */
export const krillHealthCheck = `ask() { test -e ${krillWaiting} || timeout ${checkTimeoutSeconds} krillc health; }
test -e /tmp/checked && sleep ${checkPauseSeconds}; : >/tmp/checked
if rm /tmp/healthy 2>/dev/null; then
  for _ in $(seq ${roundsWhileHealthy - 1}); do ask || exit 1; sleep ${checkPauseSeconds + 1}; done
fi
ask && : >/tmp/healthy || exit 1`;

/**
 * Krill rewrites its whole rsync tree at every change, and nothing reads it. Its own locks work only
 * between its threads. On the volume, each would cost requests to all bricks, and a Krill that is
 * killed while it holds one could block the volume's client (docs/adr/0003).
 */
export const localScratch = { KRILL_SKIP_RSYNC: '1', KRILL_LOCK_DIR: '/tmp/locks' } as const;

/** An unpatched Krill ignores `localScratch`. So these two directories are covered by a tmpfs. */
export const krillMemoryMounts = {
  rsyncTree: '/var/krill/data/repo/rsync',
  locks: '/var/krill/data/.locks',
} as const;

/** `paths.messages` as Krill's container sees it. */
const krillMessages = '/var/log/krill';

/** The settings that Krill and its supervisor read at their start. Krill restarts after a change. */
export function settingsForKrill(settings: ClusterSettings) {
  const { domains, log, proxy } = settings;
  const own = ownKrillSettings(settings);
  return {
    domains,
    logLevel: log.level,
    deltaSeconds: defaultOf('deltaSeconds', settings),
    maxUriLength: defaultOf('maxUriLength', settings),
    prunesCopies: defaultOf('pruneCopies', settings),
    // These keys are omitted when unused. So the hash stays as older releases made it, and Krill is not restarted.
    ...(log.remote !== undefined && { messages: krillMessages }),
    ...(comparesWithBgp(settings) && { bgp: true }),
    ...(removesRefusedObjects(settings) && { removesRefusedObjects: true }),
    ...(proxy.url !== undefined && { proxy }),
    ...(own !== null && { own }),
  };
}

/** `krill.files`, at the same paths. Their owners and modes decide what Krill may do with them. */
export const operatorsFiles = ({ krill }: ClusterSettings): readonly BindMount[] =>
  (krill.files ?? []).map((path) => writable(path, path));

/**
 * Krill under its supervisor. The source of the bind mount exists only while the volume is mounted.
 * Without the volume, Docker refuses to start Krill. Paths inside the container never change,
 * because Krill stores the absolute path of its repository in its data.
 */
export function krillSpec(
  release: Release,
  clusterId: string,
  settings: ClusterSettings,
): SingletonSpec {
  return {
    name: 'krill',
    image: release.images.krill,
    // Swarm supports no-new-privileges only from API 1.46 on.
    argv: ['setpriv', '--no-new-privs', executable(release), 'krill-supervisor', clusterId],
    // krill.conf puts Krill's socket there. On this socket, Krill's own user is the administrator.
    env: {
      HOME: '/tmp',
      KRILL_CLI_SERVER: 'unix:///tmp/krill.sock',
      // Krill reads its configuration only when it starts, so a change must replace the container.
      KRILLMANAGER_SETTINGS: contentHash(settingsForKrill(settings)),
    },
    user: `${krillUid}:${krillUid}`,
    capabilities: [],
    mounts: [
      writable(`${paths.volume}/${onVolume.krill}`, '/var/krill'),
      readable(releaseDir(release)),
      writable(paths.supervisor, supervisorReports.inside),
      // Whether the agent sees a majority. Swarm starts no container where this is missing.
      readable(paths.heartbeats),
      ...(settings.log.remote === undefined ? [] : [writable(paths.messages, krillMessages)]),
      ...operatorsFiles(settings),
      tmpfs('/tmp'),
      tmpfs(krillMemoryMounts.rsyncTree, settings.limits.krillRsyncTreeMiB * mebibyte),
      tmpfs(krillMemoryMounts.locks, mebibyte),
    ],
    memoryBytes: settings.limits.krillMiB * mebibyte,
    pids: limits.krillPids,
    nofile: limits.nofile,
    stopSignal: 'SIGTERM',
    stopGraceSeconds: krillGraceSeconds,
    health: {
      // A waiting container is healthy, because it is ready to take over.
      argv: ['sh', '-c', krillHealthCheck],
      // Swarm reports "running" after the first successful check, which takes at least this long.
      intervalSeconds: 1,
      timeoutSeconds: roundsWhileHealthy * (checkTimeoutSeconds + checkPauseSeconds + 1),
      // While Krill starts, however long, the supervisor keeps the file that marks it as waiting.
      startSeconds: 300,
      // The supervisor replaces a hanging Krill, and marks a busy one as waiting. This limit is for
      // a Krill that waits for the volume or an HSM. It is above the 300 s that NGINX waits.
      retries: 31,
    },
    requireLabels: { [krillLabel]: krillLabelValues.ok },
    restartDelaySeconds: 1,
    ...restartsOf('krill', settings),
  };
}
