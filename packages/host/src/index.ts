export { thumbprintOf } from './acme/account-key.ts';
export { type AcmeClient, type AcmeOrder, acmeClient } from './acme/acme-client.ts';
export { AcmeProblem } from './acme/acme-problem.ts';
export { certificateId } from './acme/renewal-info.ts';
export { listBrick, parseListing, replaceFromOthers } from './brick/brick-files.ts';
export { recordsOf } from './brick/brick-layout.ts';
export { refusedFiles } from './brick/failed-writes.ts';
export { markForHeal } from './brick/mark-for-heal.ts';
export { ownBrick, readBrickIds } from './brick/own-brick.ts';
export { brickPinger } from './brick/ping-brick.ts';
export { synchronousDirectories } from './brick/synchronous-directories.ts';
export { inspectCertificate, isSignedBy } from './certificates/certificate-names.ts';
export { compareCertificates, isPair } from './certificates/compare-certificates.ts';
export { describeCertificate } from './certificates/describe-chain.ts';
export {
  judgeAsClient,
  knownAuthorities,
  verifyServerAt,
} from './certificates/judge-as-client.ts';
export { judgeServer } from './certificates/judge-pair.ts';
export { type ContextOf, keptContext } from './certificates/kept-context.ts';
export {
  type NodeCertificates,
  newServerKey,
  nodeCertificates,
  opensslCertificates,
} from './certificates/openssl-certificates.ts';
export { readCertificates, readPair, requireFit } from './certificates/read-pair.ts';
export { certificateTimeProblem } from './certificates/time-problem.ts';
export * from './facts/local-facts.ts';
export { allListeningPorts, countConnections, unacknowledgedPeers } from './facts/net-tables.ts';
export { countRetransmissions } from './facts/retransmissions.ts';
export { filesBelow } from './files/files-below.ts';
export {
  readGivenFile,
  readJoinSecret,
  readSecretFile,
  readSmallFile,
  unfit,
  whyUnreadable,
} from './files/given-file.ts';
export { glusterd, syncGlusterdWrites, takePlace, tuneGlusterd } from './files/glusterd-options.ts';
export { hashFile } from './files/hash-file.ts';
export { copyDurably, hostFiles, writeAtomically } from './files/host-files.ts';
export { hostNames } from './files/host-names.ts';
export { linesOf } from './files/lines-of.ts';
export { readReport } from './files/read-report.ts';
export { errorCode, orWhenMissing, readText } from './files/read-text.ts';
export { pageRenderer, templateRenderer } from './files/render-template.ts';
export { withWorkDirectory } from './files/work-directory.ts';
export { type Archive, timeInName, writeArchive } from './files/write-archive.ts';
export { writeDurably } from './files/write-durably.ts';
export * from './firewall/firewall-record.ts';
export type { Scope as FirewallScope } from './firewall/nft-ruleset.ts';
export {
  applyClusterPorts,
  hasClusterTable,
  planClusterPorts,
} from './firewall/open-cluster-ports.ts';
export { runOpenClusterPorts } from './firewall/run-open-cluster-ports.ts';
export { applyShutOut, shutOutExpiresSeconds, shutOutRules } from './firewall/shut-out-rules.ts';
export * from './lock/lock-file.ts';
export { requireRoot, runCommand } from './run.ts';
export type { ServedFiles } from './served-files.ts';
export {
  readHeldUpdate,
  readRsyncVersion,
  readServedVersion,
  readSnapshotPath,
  servedBelow,
} from './served-files.ts';
export { monotonicMs, readTimeSync, systemClock } from './system/clock.ts';
export { askHttp } from './system/http.ts';
export { journalOf } from './system/journal.ts';
export {
  addressTowards,
  hasIpv6,
  migrateConnections,
  mtuOf,
  resolveName,
} from './system/network.ts';
export { mostOpenFiles } from './system/open-files.ts';
export { raftState } from './system/raft-state.ts';
export { below, isEncrypted, lastWords, rclone } from './system/rclone.ts';
export { runContainer } from './system/run-container.ts';
export { removeSyncedWrites, timeSyncedWrite } from './system/synced-write.ts';
export { notifySystemd, systemdUnits } from './system/systemd-units.ts';
export { runTar } from './system/tar.ts';
export { confinedFiles } from './volume/confined-files.ts';
export { runVolumeChild } from './volume/run-volume-child.ts';
export { type VolumeFilesOptions, volumeFiles } from './volume/volume-files.ts';
export { type HeldVolumeLock, volumeLock } from './volume/volume-lock.ts';
export { volumeMount } from './volume/volume-mount.ts';
