export { fetchExport } from './backup/fetch-export.ts';
export { uploadBackup } from './backup/off-site.ts';
export { type AcmePorts, readAcmeState } from './certificates/acme-state.ts';
export { NotReady } from './certificates/order-certificate.ts';
export { type Obtained, obtainCertificate } from './certificates/public-certificate.ts';
export { httpAgents, isForeign } from './http/agents-client.ts';
export { clusterLogs, type NodeLog } from './logs/cluster-logs.ts';
export {
  isLogSource,
  type LogEntry,
  type LogQuery,
  logSources,
} from './logs/log-entry.ts';
export { keepLast, withinTime } from './logs/log-streams.ts';
export { mergeByTime } from './logs/merge-by-time.ts';
export { uploadNow } from './logs/upload-logs.ts';
export { collectFacts, type Machine, openMachine, ourselves } from './machine.ts';
export { type Metric, metricsText, secondsOf } from './metrics/metrics-text.ts';
export { certificateTimeProblem } from './node/ask-nginx.ts';
export { localStore } from './node/local-store.ts';
export { auditState, readHeldUpdate, readSnapshotPath } from './node/read-reports.ts';
export { forgetTerms, writeTerms } from './node/recruitment.ts';
export { tcpReaches } from './node/tcp-answers.ts';
export {
  runInstall,
  runReleaseChange,
  unpackRelease,
} from './release/change-release.ts';
export { type InstalledRelease, installedRelease } from './release/installed-release.ts';
export { imagesToLoad, loadImages } from './release/load-images.ts';
export { runAgent } from './run-agent.ts';
export { recordComparison } from './storage/comparison-record.ts';
export { clusterCopies } from './storage/copy-routes.ts';
export { holdKrill } from './supervisor/hold-krill.ts';
export { parseKrillSecrets, secretValues } from './supervisor/krill-secrets.ts';
export { runKrillSupervisor } from './supervisor/supervise.ts';
export {
  type Rehearsal,
  rehearsalPlaces,
  rehearseKrill,
  runKrillRehearsal,
} from './trial/rehearse-krill.ts';
export { appliedSecrets, settingsRisks } from './trial/settings-risks.ts';
export { askForTrial } from './trial/trial-route.ts';
export { runKrillTrial } from './trial/try-krill.ts';
export { tryKrillOffline } from './trial/try-krill-offline.ts';
export { tryServing } from './trial/try-serving.ts';
