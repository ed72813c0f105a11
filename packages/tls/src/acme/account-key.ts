import { createHmac, createPrivateKey, createPublicKey, hash, sign } from 'node:crypto';

const base64url = (value: object): string =>
  Buffer.from(JSON.stringify(value)).toString('base64url');

/** The public part of a P-256 key (PEM), with its members in the order of RFC 7638. */
export function publicJwk(key: string) {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: 'jwk' });
  return { crv, kty, x, y };
}

/** The key's thumbprint, which is part of the answer to each challenge (RFC 8555, 8.1). */
export const thumbprintOf = (key: string): string =>
  hash('sha256', JSON.stringify(publicJwk(key)), 'base64url');

/** The TXT record that answers a challenge in the DNS (RFC 8555, 8.4). */
export const dnsAnswer = (domain: string, token: string, key: string) => ({
  name: `_acme-challenge.${domain}`,
  value: hash('sha256', `${token}.${thumbprintOf(key)}`, 'base64url'),
});

/** A signed request (RFC 8555, 6.2). @param payload null for POST-as-GET */
export function signedRequest(key: string, header: object, payload: object | null) {
  const text = {
    protected: base64url({ alg: 'ES256', ...header }),
    payload: payload === null ? '' : base64url(payload),
  };
  const signature = sign('sha256', Buffer.from(`${text.protected}.${text.payload}`), {
    key: createPrivateKey(key),
    dsaEncoding: 'ieee-p1363',
  });
  return { ...text, signature: signature.toString('base64url') };
}

export interface AccountBinding {
  readonly keyId: string;
  /** In base64url. */
  readonly hmacKey: string;
}

/** Proves that the account belongs to a customer of the ACME server (RFC 8555, 7.3.4). */
export function boundAccount(key: string, url: string, { keyId, hmacKey }: AccountBinding) {
  const text = {
    protected: base64url({ alg: 'HS256', kid: keyId, url }),
    payload: base64url(publicJwk(key)),
  };
  const signature = createHmac('sha256', Buffer.from(hmacKey, 'base64url'))
    .update(`${text.protected}.${text.payload}`)
    .digest('base64url');
  return { ...text, signature };
}
