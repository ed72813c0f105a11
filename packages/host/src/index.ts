export * from './event-inbox.ts';
export { inspectPaths } from './facts/inspect-paths.ts';
export * from './facts/local-facts.ts';
export {
  allListeningPorts,
  countConnections,
  listenerUids,
  ownIpv4Routes,
  unacknowledgedPeers,
} from './facts/net-tables.ts';
export { countRetransmissions, type TcpCounters } from './facts/retransmissions.ts';
export { confinedFiles, segmentsOf } from './files/confined-files.ts';
export { filesBelow } from './files/files-below.ts';
export { explainFullDisk, isFullDisk } from './files/full-disk.ts';
export {
  readGivenFile,
  readJoinSecrets,
  readSecretFile,
  readSmallFile,
  whyUnreadable,
} from './files/given-file.ts';
export { hashFile } from './files/hash-file.ts';
export { copyDurably, hostFiles, syncFileSystem, writeAtomically } from './files/host-files.ts';
export { hostNames } from './files/host-names.ts';
export { linesOf } from './files/lines-of.ts';
export { readReport } from './files/read-report.ts';
export { errorCode, orWhenMissing, readText } from './files/read-text.ts';
export { removeLinks } from './files/remove-links.ts';
export { pageRenderer, templateRenderer } from './files/render-template.ts';
export * from './files/repair-permissions.ts';
export { viewWithoutLinks, withoutLinks } from './files/without-links.ts';
export { removeAbandonedWork, removeTree, withWorkDirectory } from './files/work-directory.ts';
export { type Archive, timeInName, writeArchive, writeArchivePart } from './files/write-archive.ts';
export { createAnew, writeDurably } from './files/write-durably.ts';
export { admitNodes } from './firewall/admit-nodes.ts';
export * from './firewall/firewall-record.ts';
export { type ClientAccess, clientAccess } from './firewall/foreign/client-access.ts';
export { type ForeignFirewalls, readForeignFirewalls } from './firewall/foreign/read-firewalls.ts';
export { rangeText, type Scope as FirewallScope, worldPorts } from './firewall/nft-ruleset.ts';
export {
  applyClusterPorts,
  type FirewallPlan,
  hasClusterTable,
  planClusterPorts,
} from './firewall/open-cluster-ports.ts';
export { ownedTable } from './firewall/owned-table.ts';
export {
  applyNftRules,
  rejectedPeer,
  shutOutExpiresSeconds,
  shutOutRules,
} from './firewall/shut-out-rules.ts';
export * from './firewall/step-aside-rules.ts';
export * from './firewall/storage-rules.ts';
export {
  type FormerCluster,
  type LocalState,
  type LocalStore,
  loadMembership,
  loadSettings,
  localStore,
} from './local-store.ts';
export * from './lock/lock-file.ts';
export { askHttp, readAtMost, sendRequest } from './network/http.ts';
export * from './network/krill-sockets.ts';
export {
  addressTowards,
  hasIpv6,
  migrateConnections,
  mtuOf,
  resolveName,
} from './network/network.ts';
export type { Route } from './network/route.ts';
export { floatingAddresses, serviceAddresses } from './network/service-addresses.ts';
export { tcpAnswers, tcpReaches } from './network/tcp-answers.ts';
export { detachChildren, interruptChildren } from './programs/child-sessions.ts';
export { isOwnDisk } from './programs/find-mount.ts';
export { ourselves } from './programs/ourselves.ts';
export { below, hasOtherPassword, rclone } from './programs/rclone.ts';
export { isRefusal, remoteAdvice } from './programs/rclone-advice.ts';
export { type Cleartext, findCleartext } from './programs/rclone-cleartext.ts';
export { readSections, type Sections } from './programs/rclone-config.ts';
export { allAddressesOf, locateRemote, type RemoteLocation } from './programs/rclone-location.ts';
export { runContainer } from './programs/run-container.ts';
export * from './programs/start-program.ts';
export { runTar } from './programs/tar.ts';
export { changeFile, changeUnit, changeUnitFile, changeUnitText } from './release/change-unit.ts';
export { installationOf } from './release/installation.ts';
export { type InstalledRelease, installedRelease } from './release/installed-release.ts';
export {
  CommandTimeoutError,
  MissingProgramError,
  requireRoot,
  runCommand,
  within,
} from './run.ts';
export type { ServedFiles } from './served-files.ts';
export {
  readHeldUpdate,
  readRsyncVersion,
  readServedVersion,
  readSnapshotPath,
  servedBelow,
} from './served-files.ts';
export { abortAfter, repeat, unlessAborted } from './system/abortable.ts';
export { monotonicMs, readTimeSync, systemClock } from './system/clock.ts';
export { type ContainerUsage, containerUsage } from './system/container-usage.ts';
export { isProcessRunning } from './system/is-process-running.ts';
export { keepMemorySmall, withSmallMemory } from './system/memory-keeper.ts';
export { type MountEntry, mountAt } from './system/mount-table.ts';
export { rarely } from './system/rarely.ts';
export { removeSyncedWrites, timeSyncedWrite } from './system/synced-write.ts';
export { sysctl } from './system/sysctl.ts';
export { notifySystemd, rememberedSince, systemctl, systemdUnits } from './system/systemd-units.ts';
export { unitEnvironment } from './system/unit-environment.ts';
export { explainUnit } from './system/unit-failure.ts';
