/**
 * Extracts the fields that the audit needs from DER-encoded RPKI objects. It verifies no signature.
 * An `Element` is a DER value: its tag, and the offsets at which its content starts and ends.
 */

import {
  allChildren,
  childAt,
  children,
  type Element,
  readTime,
  signedContent,
} from '@krillmanager/rrdp/objects/der';
import { readExtensions } from '@krillmanager/rrdp/objects/read-payloads';
import { type Resources, readResources, rootElement } from './resources.ts';

/** Times are in milliseconds since the epoch. */
export interface Certificate {
  /** The subject key identifier, in hex. `issuerId` is the authority key identifier. */
  readonly id: string;
  readonly issuerId: string;
  readonly issuerUri: string | undefined;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Its SubjectPublicKeyInfo. */
  readonly key: Buffer;
  readonly resources: Resources;
  readonly crlUri: string | undefined;
  readonly manifestUri: string | undefined;
}

/** The OIDs of certificate extensions, as DER in hex. */
const oids = {
  id: '551d0e', // subjectKeyIdentifier
  crl: '551d1f', // cRLDistributionPoints
  issuerId: '551d23', // authorityKeyIdentifier
  issuer: '2b06010505070101', // authorityInfoAccess
  addresses: '2b06010505070107', // ipAddrBlocks
  numbers: '2b06010505070108', // autonomousSysIds
  access: '2b0601050507010b', // subjectInfoAccess
};

const hexOf = (der: Buffer, element: Element | undefined): string =>
  element ? der.toString('hex', element.start, element.end) : '';

/** RFC 6487, 4. Undefined if it is not well-formed. */
export function readCertificate(der: Buffer): Certificate | undefined {
  const tbsCertificate = childAt(der, rootElement(der), 0);
  const fields = (tbsCertificate && allChildren(der, tbsCertificate)) ?? [];
  // The skipped fields are version, serialNumber, signature and issuer.
  const [, , , , validity, subject, key] = fields;
  const [notBefore, notAfter] = [0, 1].map((index) => readTime(der, childAt(der, validity, index)));
  if (notBefore === undefined || notAfter === undefined || key === undefined) return undefined;
  const extensions = readExtensions(der, fields.at(-1));
  const findRsyncUri = (oid: string, ending: string) =>
    collectUris(extensions.get(oid)).find(
      (uri) => uri.startsWith('rsync://') && uri.endsWith(ending),
    );
  // Both key identifier extensions end with the 20 bytes of a SHA-1 hash.
  const readKeyId = (oid: string): string =>
    extensions.get(oid)?.subarray(-20).toString('hex') ?? '';
  return {
    id: readKeyId(oids.id),
    issuerId: readKeyId(oids.issuerId),
    issuerUri: findRsyncUri(oids.issuer, '.cer'),
    notBeforeMs: notBefore * 1000,
    notAfterMs: notAfter * 1000,
    // `key.start` would skip the key's DER header, which begins where the subject ends.
    key: der.subarray(subject?.end, key.end),
    resources: readResources(extensions.get(oids.addresses), extensions.get(oids.numbers)),
    crlUri: findRsyncUri(oids.crl, '.crl'),
    manifestUri: findRsyncUri(oids.access, '.mft'),
  };
}

/** The tag of a GeneralName that is a uniformResourceIdentifier. */
const uriTag = 0x86;
const constructedBit = 0x20;
const maxDepth = 6;

function collectUris(
  der: Buffer | undefined,
  element = der && rootElement(der),
  depth = 0,
): readonly string[] {
  if (!der || !element || depth > maxDepth) return [];
  if (element.tag === uriTag) return [der.toString('latin1', element.start, element.end)];
  if ((element.tag & constructedBit) === 0) return [];
  return children(der, element).flatMap((child) => collectUris(der, child, depth + 1));
}

/** The certificate in a manifest or a ROA (RFC 6488, 2.1.4). Empty if there is none. */
export function embeddedCertificate(der: Buffer): Buffer {
  const signedData = childAt(der, childAt(der, rootElement(der), 1), 0);
  const certificates = childAt(der, signedData, 3);
  return der.subarray(certificates?.start ?? 0, childAt(der, certificates, 0)?.end ?? 0);
}

const maxEntries = 2_000_000;

/**
 * The SHA-256 in hex of each file that a manifest lists (RFC 9286, 4.2). Undefined if the manifest
 * is malformed, or lists an illegal file name.
 */
export function readFileList(object: Buffer): ReadonlyMap<string, string> | undefined {
  const der = signedContent(object)?.content;
  const manifest = der && rootElement(der);
  const list = manifest && children(der, manifest).at(-1);
  const entries = list && allChildren(der, list, maxEntries);
  if (!der || !entries) return undefined;
  const files = entries.map((entry) => {
    const [name, hash] = children(der, entry, 2);
    return [
      der.toString('latin1', name?.start ?? 0, name?.end ?? 0),
      // The first byte of a BIT STRING only counts its unused bits.
      hexOf(der, hash).slice(2),
    ] as const;
  });
  return files.every(([name]) => /^[\w-]+\.[a-z]{3}$/.test(name)) ? new Map(files) : undefined;
}
