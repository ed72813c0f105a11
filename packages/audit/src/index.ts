export { type Audited, auditCas } from './audit-cas.ts';
export type { RsyncShell } from './published-files.ts';
export { reviewHold } from './review-hold.ts';
