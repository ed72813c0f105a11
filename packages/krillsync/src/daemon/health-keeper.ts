import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { Validity } from '../checks/validity.ts';
import { makeDirectories } from '../durable.ts';
import { type ErrorKind, messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { currentTree } from '../tree/rsync-directory.ts';
import type { UpdateResult } from '../update/apply-update.ts';
import { readServed } from '../update/rrdp-directory.ts';
import { readState } from '../update/state.ts';
import { type Health, readLastingHealth, writeHealth } from './health.ts';
import { withServedVersion } from './served-ranges.ts';

export type HealthKeeper = ReturnType<typeof healthKeeper>;

/** Keeps the content of health.json. It logs a fault once when it begins, and once when it ends. */
export function healthKeeper(setup: Setup) {
  const { notification, stateDir, rsync, barrier, log, stop, now } = setup;
  const isoNow = (): string => isoTime(now());
  const servedNotification = readServed(setup.rrdpDir, notification, log)?.notification;
  const rangesWith = (ranges: Health['servedRanges'], version: Version | undefined) =>
    setup.maxRemoval && version ? withServedVersion(ranges, version) : [];
  const { servedRanges: formerRanges, emptyAt } = readLastingHealth(stateDir);
  let health: Omit<Health, 'at' | 'barrier'> = {
    ok: true,
    session: servedNotification?.session ?? null,
    serial: servedNotification?.serial ?? null,
    since: servedNotification ? isoNow() : null,
    servedRanges: rangesWith(formerRanges, servedNotification),
    emptyAt,
    error: null,
    fault: null,
    errorSince: null,
    sourceSeenAt: null,
    followsPeers: setup.followsPeers,
    validUntil: null,
    expiresAt: null,
  };
  let healthError: string | undefined;

  const report = (): void => {
    // Without this, the last report would look healthy for a while.
    const stoppedFields = stop.aborted ? { ok: false, error: 'stopped', errorSince: null } : {};
    try {
      const report = barrier.report?.() ?? null;
      writeHealth(stateDir, { ...health, ...stoppedFields, barrier: report, at: isoNow() });
      healthError = undefined;
    } catch (error) {
      const message = messageOf(error);
      if (message !== healthError) log.error(`cannot write health.json: ${message}`);
      healthError = message;
    }
  };

  const noteUpdate = (result: UpdateResult): void => {
    const { session, serial, objects } = result;
    const { error, ...oldHealth } = health;
    if (error !== null) log.info('the problem is over', { was: error });
    const isNewVersion = session !== oldHealth.session || serial !== oldHealth.serial;
    const since = isNewVersion ? isoNow() : oldHealth.since;
    const delaySeconds = isNewVersion ? (result.delaySeconds ?? undefined) : oldHealth.delaySeconds;
    const noFault = { ok: true, error: null, fault: null, errorSince: null };
    const tree = rsync && readState(stateDir).trees.get(currentTree(rsync.dir) ?? '');
    const version = { session, serial, servedRanges: rangesWith(oldHealth.servedRanges, result) };
    health = {
      ...oldHealth,
      ...noFault,
      ...version,
      objects,
      since,
      delaySeconds,
      skipped: tree?.skipped,
    };
    if (result.result === 'updated') log.info('serving a new state', result);
    if (isNewVersion || error !== null) report();
  };

  const noteFailure = (fault: ErrorKind, message: string): void => {
    if (message === health.error) return;
    log[fault === 'local' ? 'error' : 'warn'](message, { fault });
    const errorSince = health.errorSince ?? isoNow();
    health = { ...health, ok: fault !== 'local', error: message, fault, errorSince };
    report();
  };

  return {
    current: (): Readonly<typeof health> => health,
    /** Writes the file. */
    report,
    noteUpdate,
    noteFailure,
    noteSourceSeen: (): void => {
      health = { ...health, sourceSeenAt: isoNow() };
    },
    noteEmpty: (): void => {
      health = { ...health, emptyAt: isoNow() };
      // The other nodes have to know it before this one serves anything.
      makeDirectories(stateDir);
      report();
    },
    noteOtherVersion: (version: Version): void => {
      const servedRanges = rangesWith(health.servedRanges, version);
      health = { ...health, ...version, servedRanges, since: isoNow() };
    },
    noteValidity: (validity: Validity | undefined): void => {
      const { expired: count = 0, lastExpired: last } = validity ?? {};
      health = {
        ...health,
        validUntil: validity ? isoTime(validity.until * 1000) : null,
        nextManifest: validity?.nextManifest,
        expiresAt: validity ? isoTime(validity.end * 1000) : null,
        expiredManifests: last === undefined ? undefined : { count, last },
      };
    },
    noteModules: (modules: readonly string[]): void => {
      health = { ...health, modules };
      report();
    },
  };
}

const isoTime = (ms: number): string => new Date(ms).toISOString();
