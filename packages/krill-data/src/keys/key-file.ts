/** Krill stores a private key as a JSON string, with its DER in Base64. The file's name is the key's id. */
import { createHash, createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';

/** RFC 6487, 4.8.2: the SHA-1 of the key's bits. */
const idOf = (publicKey: KeyObject): string =>
  createHash('sha1')
    .update(publicKey.export({ type: 'pkcs1', format: 'der' }))
    .digest('hex')
    .toUpperCase();

/** @param publicKey as Krill's state has it, in Base64 */
export const keyId = (publicKey: string): string =>
  idOf(createPublicKey({ key: Buffer.from(publicKey, 'base64'), format: 'der', type: 'spki' }));

/** Whether this text is the undamaged private key with this id. */
export function isIntactKey(id: string, text: string): boolean {
  try {
    const base64: string = JSON.parse(text);
    const der = Buffer.from(base64, 'base64');
    // Node skips characters that Krill refuses.
    if (der.toString('base64') !== base64) return false;
    const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs1' });
    return idOf(createPublicKey(key)) === id && hasMatchingParts(key);
  } catch {
    return false;
  }
}

/**
 * RFC 8017, 3.2. A trial signature would miss damage, because OpenSSL signs with either half of the
 * private numbers.
 */
function hasMatchingParts(key: KeyObject): boolean {
  const jwk = key.export({ format: 'jwk' });
  const part = (name: 'n' | 'e' | 'd' | 'p' | 'q' | 'dp' | 'dq' | 'qi'): bigint =>
    BigInt(`0x${Buffer.from(jwk[name] ?? '', 'base64url').toString('hex')}`);
  const [p, q, d] = [part('p'), part('q'), part('d')];
  const fitsPrime = (prime: bigint, exponent: bigint): boolean =>
    d % (prime - 1n) === exponent && (part('e') * exponent) % (prime - 1n) === 1n;
  return (
    p * q === part('n') &&
    fitsPrime(p, part('dp')) &&
    fitsPrime(q, part('dq')) &&
    (q * part('qi')) % p === 1n
  );
}
