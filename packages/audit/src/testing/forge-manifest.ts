/**
 * Replaces a CA's manifest in a copy of its repository. The new one is correctly signed, so it has
 * only the fault that a test gives it. Krill makes no such manifests itself.
 */

import { execFileSync } from 'node:child_process';
import { createHash, createPublicKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { manifestTimes } from '@krillmanager/rrdp/objects/manifest-times';
import {
  type Certificate,
  embeddedCertificate,
  readCertificate,
  readFileList,
} from '../read-objects.ts';
import { hashOf } from '../validate/publication-point.ts';
import { signAgain } from './break-parent.ts';

export interface ManifestChange {
  readonly thisUpdateMs?: number;
  readonly nextUpdateMs?: number;
  readonly editFiles?: (hashByName: Map<string, string>) => void;
  /** With indefinite lengths, and its content in small parts. */
  readonly isBer?: boolean;
}

function element(tag: number, content: Buffer): Buffer {
  const digits = content.length.toString(16);
  const length = Buffer.from(digits.padStart(digits.length + (digits.length % 2), '0'), 'hex');
  const header = content.length < 128 ? [tag] : [tag, 0x80 + length.length];
  return Buffer.concat([Buffer.from(header), length, content]);
}

const sequence = (parts: readonly Buffer[]): Buffer => element(0x30, Buffer.concat(parts));
const time = (atMs: number): Buffer =>
  element(0x18, Buffer.from(`${new Date(atMs).toISOString().replaceAll(/\D/g, '').slice(0, 14)}Z`));
const sha256Oid = Buffer.from('0609608648016503040201', 'hex');
const manifestOid = '1.2.840.113549.1.9.16.1.26';

/** @param data the data directory of the Krill that has the CA's key */
export function forgeManifest(file: string, data: string, change: ManifestChange): void {
  const original = readFileSync(file);
  const { thisUpdate = 0, nextUpdate = 0 } = manifestTimes(original) ?? {};
  const hashByName = new Map(readFileList(original));
  change.editFiles?.(hashByName);
  const entries = [...hashByName].map(([name, hash]) =>
    sequence([element(0x16, Buffer.from(name)), element(0x03, Buffer.from(`00${hash}`, 'hex'))]),
  );
  const content = sequence([
    element(0x02, Buffer.from([100])),
    time(change.thisUpdateMs ?? thisUpdate * 1000),
    time(change.nextUpdateMs ?? nextUpdate * 1000),
    sha256Oid,
    sequence(entries),
  ]);
  const signer = `${file}.pem`;
  writeFileSync(signer, newSigner(embeddedCertificate(original), data));
  const options = `-binary -nodetach -nosmimecap -keyid -md sha256 -econtent_type ${manifestOid}`;
  const argv = `cms -sign ${options} -signer ${signer} -outform der -out ${file}`.split(' ');
  execFileSync('openssl', [...argv, ...(change.isBer ? ['-stream'] : [])], { input: content });
  rmSync(signer);
}

/** Krill discards a manifest's key, so its certificate gets another one. @returns both, as PEM */
function newSigner(certificate: Buffer, data: string): string {
  const { id, issuerId, key } = readCertificate(certificate) as Certificate;
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const publicKey = createPublicKey(privateKey);
  const newId = createHash('sha1').update(publicKey.export({ type: 'pkcs1', format: 'der' }));
  // `key` is a view of the certificate's bytes.
  publicKey.export({ type: 'spki', format: 'der' }).copy(key);
  newId.digest().copy(certificate, certificate.indexOf(id, 0, 'hex'));
  signAgain(certificate, data, issuerId);
  return `${new X509Certificate(certificate)}${privateKey.export({ type: 'pkcs8', format: 'pem' })}`;
}

/** The names and contents of other children's certificates. The names are as long as an RIR's. */
export const otherChildren = (count: number) =>
  Array.from({ length: count }, (_, index) => {
    // rpki-client 9 fetches no file of less than 100 bytes.
    const content = Buffer.from(`child ${index}`.padEnd(100));
    return { name: `${hashOf(content).slice(0, 40)}.cer`, content };
  });
