export {
  describeObject,
  findHalfDeleted,
  findLostCas,
  hasDeletedAllCas,
  hasTrustAnchor,
  isTestBed,
  listCas,
} from './cas.ts';
export { checkData, isIntactJson } from './check-data.ts';
export { ChildCertificates, type StaleSuspension } from './child-certificates.ts';
export { type DataWithBrick, readPreferringBrick } from './data-copy.ts';
export { type Exchange, postponeTasks, readExchange, readRunningTasks } from './exchanges.ts';
export { changedFiles } from './export/changed-files.ts';
export {
  type ExportList,
  exportAtQuietMoment,
  exportList,
  type Freeze,
  writeExport,
} from './export/write-export.ts';
export { describeDamage, findDamage, findRecentDamage } from './find-damage.ts';
export { checkKeys } from './keys/keys-in-use.ts';
export { readSigners } from './keys/signers.ts';
export { isState, layout } from './layout.ts';
export { type ManifestStamp, readManifestStamps } from './manifest-stamps.ts';
export { listOldHistory } from './old-history.ts';
export { readPayloadCommands } from './payload-commands.ts';
export { krillsRsyncTree, readNotification, snapshotBytes } from './published-files.ts';
export {
  type CaConfiguration,
  type CertifiedKey,
  readCaConfiguration,
  readCertifiedKeys,
} from './read-ca.ts';
export { isOutdated, outdateManifests, raiseAnchor, runTasksNow } from './reissue-manifests.ts';
export { hasRepository, readRepository, readRepositoryUris } from './repository.ts';
export { closeGaps } from './restore/close-gaps.ts';
export { convertData } from './restore/convert-data.ts';
export { type KrillConf, readKrillConf } from './restore/krill-conf.ts';
export { describeMove, moveService } from './restore/move-service.ts';
export { openKrillData } from './restore/open-krill-data.ts';
export { findGone, findOtherParties, type OtherParties } from './restore/other-parties.ts';
export { bytesToRestore, copyForTrial } from './restore/put-data.ts';
export { checkManifests } from './restore/raise-manifests.ts';
export { type OpenSnapshot, openSnapshot, type SnapshotObject } from './snapshot-objects.ts';
export { adoptRepository } from './start/adopt-repository.ts';
export { prepareData } from './start/prepare-data.ts';
export { dropStrayLocks } from './store-lock.ts';
export {
  advanceTasks,
  issuingTasks,
  publishedCa,
  readDumpFetch,
  readPending,
  readPendingPublishing,
  readSchedulersTime,
} from './tasks.ts';
export { byVersion, lowerKrillVersion, readKrillVersion } from './version.ts';
export { findWithdrawals } from './withdrawals.ts';
