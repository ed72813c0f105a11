import {
  allRoles,
  type Fault,
  fault,
  mirrorsOnly,
  missingModules,
  notificationName,
  paths,
} from '@krillmanager/core';
import { type Lag, lagTracker, majorityOfReported } from '@krillmanager/health/lag/lag';
import { type Findings, hasSettings, settingsOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** krillsync switches the rsync tree at most twice a minute, and must build it first. */
const maxLagMs = 120_000;

/** Compares the version that rsync clients get with that of RRDP clients. */
export function checkRsyncTree({ served, monotonicMs }: TaskPorts): Task {
  const trackLag = lagTracker();
  return {
    name: 'rsync-tree',
    roles: allRoles,
    everyMs: 0,
    run: async ({ localState: { settings } }) => {
      const name = notificationName(settings);
      const [rrdp, rsync] = [await served.rrdp(name), await served.rsync()];
      const versions = rrdp === null ? [] : [rrdp];
      const lag = trackLag(rsync, versions, { rule: majorityOfReported, nowMs: monotonicMs() });
      if (rrdp !== null && (await served.lacksTree(name)))
        return rsyncBehind(
          `rsync clients get nothing: ${paths.publish}/rsync/current is empty or missing`,
        );
      if (lag === null) return {};
      const text = `rsync clients get ${describeLag(lag)}`;
      return lag.forMs >= maxLagMs
        ? rsyncBehind(text)
        : { notes: [`${text}: rsync follows at most twice a minute`] };
    },
  };
}

const rsyncBehind = (what: string): Findings => ({
  faults: [fault('rsync-behind', what, 'see "krillmanager logs krillsync"')],
});

/** Omits the serial of `other`, the first RRDP version that rsync missed: RRDP may have a later one by now. */
function describeLag({ own, other, forMs }: Lag): string {
  const version = own.session === other.session ? `serial ${own.serial}` : 'an older session';
  return `${version}, ${Math.round(forMs / 1000)} s behind RRDP`;
}

/** Reports that rsyncd refuses clients because it has too many connections, twice in a row. */
export function checkRsyncConnections({ network: { countConnections } }: TaskPorts): Task {
  let isFull = false;
  return {
    name: 'rsync-connections',
    roles: allRoles,
    everyMs: 30_000,
    isNeeded: hasSettings,
    run: async (view) => {
      const { ports, rsync } = settingsOf(view);
      const wasFull = isFull;
      isFull = (await countConnections(ports.rsync)) >= rsync.maxConnections;
      return { faults: wasFull && isFull ? [connectionLimitFault(rsync.maxConnections)] : [] };
    },
  };
}

const connectionLimitFault = (maxConnections: number): Fault =>
  fault(
    'rsyncd-full',
    `rsyncd refuses clients, because all its ${maxConnections} connections are taken`,
    'see "krillmanager logs rsyncd" for the clients, or raise rsync.maxConnections',
  );

/** An origin may get another rsync module at any time. A mirror's krillsync lists them. */
export const checkRsyncModules = ({ served }: TaskPorts): Task => ({
  name: 'rsync-modules',
  roles: mirrorsOnly,
  everyMs: 0,
  isNeeded: hasSettings,
  run: async (view) => {
    const moduleFault = missingModules((await served.health())['modules'], settingsOf(view));
    return { faults: moduleFault ? [moduleFault] : [] };
  },
});
