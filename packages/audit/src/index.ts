export { type Audited, auditCas } from './audit-cas.ts';
export { isPlainUri } from './published-files.ts';
export { reviewHold } from './review-hold.ts';
export { makeDirectory, type Shell } from './shell.ts';
