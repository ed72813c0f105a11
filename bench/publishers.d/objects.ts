/** Objects of a real size, which Krill and krillsync can parse. Their signatures are not valid. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { hourMs } from '../../packages/core/src/index.ts';
import { roa } from '../../packages/rrdp/src/testing/payload-objects.ts';

export type Objects = Readonly<Record<string, Buffer>>;

/** As in real objects, keys and signatures are half of the bytes, and the rest is alike in all. */
const commonPart = randomBytes(900);
const signatureBytes = 256;

const fixture = `${import.meta.dirname}/../../packages/testkit/src/fixtures/krill-0.13.1.tar.xz`;
const storedData = execFileSync('tar', ['-xOf', fixture], { encoding: 'latin1', maxBuffer: 1e9 });
const realManifest = atob(/\.mft",\s*"base64":\s*"([^"]+)"/.exec(storedData)?.[1] ?? '');

/** A new manifest and CRL. */
export function renewal(expiresInMs = 24 * hourMs): Objects {
  const times = [Math.min(0, expiresInMs) - hourMs, expiresInMs].map((ms) =>
    new Date(Date.now() + ms).toISOString().replace(/[-:T]|\.\d+/g, ''),
  );
  const text = realManifest.replace(/\d{14}Z(..)\d{14}Z/s, (_, header) => times.join(header));
  if (text === realManifest) throw new Error(`${fixture} has no manifest`);
  const signedPart = Buffer.from(text.slice(0, -signatureBytes), 'latin1');
  return {
    '0/key.mft': Buffer.concat([signedPart, randomBytes(signatureBytes)]),
    '0/key.crl': randomBytes(500),
  };
}

export const roas = (as: number, count: number): Objects =>
  Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `0/${index}.roa`,
      Buffer.concat([roa({ as, prefixes: [`10.0.${index}.0/24`] }), commonPart, randomBytes(950)]),
    ]),
  );
