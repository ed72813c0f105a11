import { resolveName } from '@krillmanager/host';
import type { Logger } from 'pino';
import { auditKeeper, auditState } from './audit/audit-keeper.ts';
import { backupKeeper } from './backup/backup-keeper.ts';
import { exportPath, exportRoute } from './backup/fetch-export.ts';
import { uploadBackups } from './backup/off-site.ts';
import { certificateKeeper } from './certificates/certificate-keeper.ts';
import { publicCertificateKeeper } from './certificates/public-certificate-keeper.ts';
import { servedCertificateWatch } from './certificates/served-certificate-watch.ts';
import { clusterLink, type LinkPorts } from './cluster/cluster-link.ts';
import type { PeerWatch } from './cluster/peer-watch.ts';
import { reachWatch } from './cluster/reach-watch.ts';
import { firewallKeeper } from './firewall/firewall-keeper.ts';
import { holdKeeper } from './hold/hold-keeper.ts';
import { httpAgents } from './http/agents-client.ts';
import { logRotation } from './logs/log-rotation.ts';
import { logUpload } from './logs/log-upload.ts';
import { logsRoute } from './logs/remote-log.ts';
import type { Machine } from './machine.ts';
import { requestCounts } from './metrics/request-counts.ts';
import { moduleWatch } from './mirror/module-watch.ts';
import { originKeeper } from './mirror/origin-keeper.ts';
import { accountWatch } from './node/account-watch.ts';
import { diskWatch } from './node/disk-watch.ts';
import { krillFilesWatch } from './node/krill-files-watch.ts';
import { krillMemoryWatch } from './node/krill-memory-watch.ts';
import type { Tick } from './node/loop.ts';
import type { NodePorts } from './node/node-ports.ts';
import { monotonicMs } from './node/periodic.ts';
import { readHeldUpdate, readServedVersion } from './node/read-reports.ts';
import { rsyncPlaces, rsyncWatch } from './node/rsync-watch.ts';
import type { InstalledRelease } from './release/installed-release.ts';
import { releaseKeeper } from './release/release-keeper.ts';
import { comparisonKeeper } from './storage/comparison-keeper.ts';
import { copyRoutes } from './storage/copy-routes.ts';
import { glusterdKeeper } from './storage/glusterd-keeper.ts';
import { healingKeeper } from './storage/healing-keeper.ts';
import { storagePreparation } from './storage/prepare-storage.ts';
import { storageWatch } from './storage/storage-watch.ts';
import { settingsWatch } from './trial/settings-risks.ts';
import { trialPath, trialRoute } from './trial/trial-route.ts';

/** Parts that work beside the loop. Each one gets every view of the node. */
export function openParts(
  machine: Machine,
  release: InstalledRelease,
  ports: NodePorts & LinkPorts,
  peers: PeerWatch,
  log: Logger,
) {
  const say = (line: string) => log.info(line);
  const routes = {
    '/logs': logsRoute(machine),
    [exportPath]: exportRoute(),
    [trialPath]: trialRoute(machine, release),
    ...copyRoutes,
  };
  const storage = storageWatch(ports, log);
  const link = clusterLink(ports, routes, log);
  // A mirror has no other node to compare its clock with.
  const sharesTime = () => machine.isMirror() || link.sharesTime();
  const audit = auditKeeper({ ...machine, state: () => auditState(release.release) });
  const hold = holdKeeper(
    { ...machine, agents: httpAgents(), readHeldUpdate, readServedVersion },
    say,
  );
  return {
    link,
    audit,
    hold,
    peers,
    rsync: rsyncWatch(monotonicMs),
    rsyncPlaces: rsyncPlaces(monotonicMs),
    reach: reachWatch(),
    storage,
    glusterd: glusterdKeeper(
      { ...machine, agents: httpAgents(), isCopyIdle: () => storage.isIdle },
      say,
    ),
    healing: healingKeeper({ ...machine, copies: () => storage.copies }, say),
    comparison: comparisonKeeper(machine),
    accounts: accountWatch(monotonicMs),
    krillMemory: krillMemoryWatch(machine),
    settings: settingsWatch(machine.files, monotonicMs),
    krillFiles: krillFilesWatch(),
    origins: originKeeper({ ...machine, resolve: resolveName }),
    modules: moduleWatch(),
    disks: diskWatch(machine),
    preparation: storagePreparation(machine, log),
    certificates: certificateKeeper({ ...machine, sharesTime }, say),
    publicCertificate: publicCertificateKeeper(
      { ...machine, sharesTime, resolve: resolveName },
      say,
    ),
    servedCertificate: servedCertificateWatch(machine.local, machine.clock),
    firewall: firewallKeeper(machine.local, machine.clock, say),
    logs: logRotation(machine),
    requests: requestCounts(machine.clock),
    logUpload: logUpload(machine),
    backups: backupKeeper(
      {
        ...machine,
        uploadBackups,
        others: () => link.seen().nodes,
        keysSinceMs: () => audit.record?.keysSinceMs ?? 0,
        neededBackup: () => hold.backup,
      },
      say,
    ),
    releases: releaseKeeper(machine, release),
  };
}

export type Parts = ReturnType<typeof openParts>;

/** The parts that need no Swarm, volume or Krill. */
const ofMirror = [
  'origins',
  'modules',
  'certificates',
  'publicCertificate',
  'servedCertificate',
  'firewall',
  'rsync',
  'rsyncPlaces',
  'disks',
  'logs',
  'logUpload',
  'requests',
  'settings',
] as const;

/** No part fails, and the loop waits for none. */
export function lookOn(parts: Parts, { view }: Tick): void {
  const { storage, comparison, audit, link, ...others } = parts;
  if (view.isMirror) {
    for (const name of ofMirror) void parts[name].look(view);
    return;
  }
  // Before there are heartbeats, the agent on the Swarm's leader polls.
  const polls = link.polls() ?? view.swarm?.leader === true;
  void storage.look(view, polls);
  if (view.memory.settings !== null && (storage.copyCount ?? 0) > 1) void comparison.look(polls);
  void audit.look(view, polls);
  for (const part of [link, ...Object.values(others)]) void part.look(view);
}
