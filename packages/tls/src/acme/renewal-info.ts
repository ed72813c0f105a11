import { X509Certificate } from 'node:crypto';

/** The DER of the extension authorityKeyIdentifier, up to its value (RFC 5280, 4.2.1.1). */
const authorityKeyIdentifier = Buffer.from([0x06, 0x03, 0x55, 0x1d, 0x23, 0x04]);

/**
 * A certificate's identifier for ACME renewal information (RFC 9773, 4.1).
 * @returns null if the certificate does not name the key of its issuer
 */
export function certificateId(pem: string): string | null {
  const { raw, serialNumber } = new X509Certificate(pem);
  const extensionOffset = raw.indexOf(authorityKeyIdentifier);
  // Skip 3 bytes: the OCTET STRING's length, and the SEQUENCE's tag and length. Tag 0x80 is the keyIdentifier.
  const keyIdOffset = extensionOffset + authorityKeyIdentifier.length + 3;
  if (extensionOffset < 0 || raw[keyIdOffset] !== 0x80) return null;
  const length = raw[keyIdOffset + 1] ?? 0;
  const key = raw.subarray(keyIdOffset + 2, keyIdOffset + 2 + length);
  const digits = serialNumber.length % 2 === 0 ? serialNumber : `0${serialNumber}`;
  // A DER integer with a high first bit would be negative.
  const serial = Buffer.from(/^[89a-f]/i.test(digits) ? `00${digits}` : digits, 'hex');
  return `${key.toString('base64url')}.${serial.toString('base64url')}`;
}

/** When an ACME server wants a certificate to be renewed; milliseconds since the epoch. */
export interface RenewalWindow {
  readonly startMs: number;
  readonly endMs: number;
}

/** @returns null if the answer has no valid window */
export function renewalWindow(text: string): RenewalWindow | null {
  const { suggestedWindow } = JSON.parse(text) as {
    suggestedWindow?: { start?: string; end?: string };
  };
  const [startMs, endMs] = [suggestedWindow?.start, suggestedWindow?.end].map((time) =>
    Date.parse(time ?? ''),
  ) as [number, number];
  return startMs <= endMs ? { startMs, endMs } : null;
}
