import type { AuditReason, CaAudit } from '../status/ca-audit.ts';

const none = { configured: 0, valid: 0, missing: [], extra: [], pending: [], reasons: [] };

/** A CA without payloads and without problems. */
export const auditedCa = (handle: string, more: Partial<CaAudit> = {}): CaAudit => ({
  ...{ handle, ...none, aspas: none, routerKeys: none },
  ...{ lostCertificate: false, resourcesChanged: false, cannotSign: null, unchecked: null },
  ...more,
});

export const lackingCa = (handle: string, reason: AuditReason, ...roas: string[]): CaAudit =>
  auditedCa(handle, {
    configured: roas.length,
    missing: roas,
    reasons: [{ reason, why: reason, roas }],
  });
