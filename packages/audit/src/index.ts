export { isShare } from '@krillmanager/krillsync/objects';
export { type Audited, auditCas } from './audit-cas.ts';
export { type Followed, type Following, followRrdp } from './follow/follow-rrdp.ts';
export { reviewHold } from './review-hold.ts';
export { configuredRoa, publishedRoa } from './roa-text.ts';
export { makeDirectory, type Shell } from './shell.ts';
export { lostObjects, readSnapshot, roaPayloads } from './snapshot-payloads.ts';
