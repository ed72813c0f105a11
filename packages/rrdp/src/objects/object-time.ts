import { createHash } from 'node:crypto';
import { childAt, children, type Element, readElement, readTime, tags } from './der.ts';

/** 1.2.840.113549.1.9.5, CMS signing-time (RFC 5652, 11.3). */
const signingTimeOid = Buffer.from('2a864886f70d010905', 'hex');
const timeLimit = 2 ** 32;

/**
 * The modification time of a published object by RFC 9589, in seconds since 1970. It depends on the
 * file extension. Certificates have notBefore, CRLs have thisUpdate. All others (CMS) have the
 * signing-time or, without one, notBefore of the certificate inside.
 *
 * If an object cannot be read, its time is computed from its content. So it is the same on every
 * node and changes with the content. Otherwise rsync's quick check would miss a change of equal
 * size.
 */
export function objectTime(name: string, content: Buffer): number {
  const time = encodedTime(name, content);
  if (time !== undefined && time >= 0 && time < timeLimit) return time;
  // 30 bits give a time before 2005, so it is never in the future.
  return createHash('sha256').update(content).digest().readUInt32BE(0) >>> 2;
}

function encodedTime(name: string, content: Buffer): number | undefined {
  const outer = readElement(content, 0, content.length);
  if (outer?.tag !== tags.sequence) return undefined;
  if (name.endsWith('.cer')) return notBefore(content, outer);
  if (name.endsWith('.crl')) return thisUpdate(content, outer);
  return cmsTime(content, outer);
}

/** Certificate ::= { tbs { [0] version, serial, algorithm, issuer, validity { notBefore … */
function notBefore(der: Buffer, certificate: Element | undefined): number | undefined {
  const fields = sequenceAt(der, certificate, 0);
  const hasVersion = childAt(der, fields, 0)?.tag === tags.context0;
  return readTime(der, childAt(der, sequenceAt(der, fields, hasVersion ? 4 : 3), 0));
}

/** CertificateList ::= { tbs { version, algorithm, issuer, thisUpdate … */
function thisUpdate(der: Buffer, list: Element): number | undefined {
  const fields = sequenceAt(der, list, 0);
  const hasVersion = childAt(der, fields, 0)?.tag === tags.integer;
  return readTime(der, childAt(der, fields, hasVersion ? 3 : 2));
}

function sequenceAt(der: Buffer, parent: Element | undefined, index: number): Element | undefined {
  const child = childAt(der, parent, index);
  return child?.tag === tags.sequence ? child : undefined;
}

/** ContentInfo ::= { type, [0] { SignedData { …, [0] certificates, …, signerInfos } } } */
function cmsTime(der: Buffer, contentInfo: Element): number | undefined {
  const signedData = childOfTag(der, childOfTag(der, contentInfo, tags.context0), tags.sequence);
  const signers = signedData && children(der, signedData).at(-1);
  const time = signers?.tag === tags.set ? signingTime(der, signers) : undefined;
  const certificates = childOfTag(der, signedData, tags.context0);
  return time ?? notBefore(der, childOfTag(der, certificates, tags.sequence));
}

/** SignerInfo ::= { version, sid, digest, [0] signedAttrs { { oid, SET { time } } … */
function signingTime(der: Buffer, signers: Element): number | undefined {
  const signer = childOfTag(der, signers, tags.sequence);
  // The signer's name may also be a [0], but a primitive one: 0x80, not 0xa0.
  const attributes = childOfTag(der, signer, tags.context0);
  for (const attribute of attributes ? children(der, attributes) : []) {
    const [oid, values] = children(der, attribute);
    if (!oid || !values || !signingTimeOid.equals(der.subarray(oid.start, oid.end))) continue;
    return readTime(der, childAt(der, values, 0));
  }
  return undefined;
}

const childOfTag = (der: Buffer, parent: Element | undefined, tag: number): Element | undefined =>
  parent && children(der, parent).find((child) => child.tag === tag);
