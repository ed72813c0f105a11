// Code that acts only through ports, for the testkit's fakes. Without adapters it loads quickly.
export { type Readmission, readmission } from './cluster/readmission.ts';
export { requestPath } from './cluster/requests.ts';
export { type Attempts, newAttempts } from './node/attempts.ts';
export { type RemovalWatch, removalWatch } from './node/is-removed.ts';
export { localStore } from './node/local-store.ts';
export { describeTick, pauseAfter, type Tick, tick, wentWrong } from './node/loop.ts';
export { nodeFacts } from './node/node-facts.ts';
export type { NodePorts } from './node/node-ports.ts';
export { nodeStatus, nodesRead } from './node/node-status.ts';
export { rejoinPool, writeTerms } from './node/recruitment.ts';
export { reloadNginx, withHash } from './node/reload-nginx.ts';
export type { ServedContent } from './node/served-content.ts';
export { pollStorage } from './storage/poll-storage.ts';
export { storageTls } from './storage/storage-tls.ts';
export { unfinishedInit } from './storage/storage-watch.ts';
export { takeTrust } from './storage/take-trust.ts';
export { judge } from './supervisor/guard.ts';
