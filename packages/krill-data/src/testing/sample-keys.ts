import { generateKeyPairSync } from 'node:crypto';
import { keyId } from '../keys/key-file.ts';

/** A new private key as Krill stores it. A short one is made in a millisecond. */
export function newKey(modulusLength = 512) {
  const pair = generateKeyPairSync('rsa', { modulusLength });
  const publicKey = pair.publicKey.export({ type: 'spki', format: 'der' }).toString('base64');
  const base64 = pair.privateKey.export({ type: 'pkcs1', format: 'der' }).toString('base64');
  const text = JSON.stringify(base64);
  // A wrong letter in the private part leaves the JSON, the DER and the id as they were.
  const damagedText = `${text.slice(0, -20)}${text.at(-20) === 'A' ? 'B' : 'A'}${text.slice(-19)}`;
  return { id: keyId(publicKey), publicKey, text, damagedText };
}
