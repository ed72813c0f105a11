import {
  allChildren,
  childAt,
  children,
  type Element,
  readElement,
  readUnsigned,
  signedContent,
  tags,
} from './der.ts';

/** The content of a published object that relying parties use. Equal keys mean equal content. */
export interface Payloads {
  readonly what: PayloadKind;
  readonly keys: readonly string[];
}

type PayloadKind = 'ROA payloads' | 'ASPAs' | 'CA certificates' | 'router keys';

/** 1.2.840.113549.1.9.16.1.24 and .49 */
const roaType = '2a864886f70d0109100118';
const aspaType = '2a864886f70d0109100131';
/** The maximum for one object. The largest real ones have some thousand prefixes. */
const payloadsMaxCount = 100_000;

/**
 * Reads a ROA, an ASPA or a certificate, depending on its file extension. Does not check
 * signatures.
 *
 * @returns undefined for other objects, and for those that do not follow their standard.
 */
export function readPayloads(name: string, object: Buffer): Payloads | undefined {
  if (name.endsWith('.cer')) return readCertifiedPayload(object);
  const isRoa = name.endsWith('.roa');
  if (!isRoa && !name.endsWith('.asa')) return undefined;
  const signedObject = signedContent(object);
  if (signedObject?.type !== (isRoa ? roaType : aspaType)) return undefined;
  const keys = isRoa ? readRoa(signedObject.content) : readAspa(signedObject.content);
  return keys && { what: isRoa ? 'ROA payloads' : 'ASPAs', keys };
}

/** RFC 9582, 4: { [0] version DEFAULT 0, asID, ipAddrBlocks { { family, { address … */
function readRoa(der: Buffer): readonly string[] | undefined {
  const [asId, blocks, ...extraFields] = fieldsOf(der) ?? [];
  const asn = readUnsigned(der, asId);
  const families = sequence(der, blocks);
  if (asn === undefined || !families?.length || extraFields.length > 0) return undefined;
  const keys: string[] = [];
  for (const family of families) {
    const [code, addresses, ...more] = sequence(der, family) ?? [];
    const isCode = code?.tag === tags.octetString;
    const bits = isCode ? familyBits.get(der.toString('hex', code.start, code.end)) : undefined;
    const prefixes = sequence(der, addresses);
    if (bits === undefined || !prefixes?.length || more.length > 0) return undefined;
    for (const prefix of prefixes) {
      const key = prefixKey(der, prefix, bits);
      if (key === undefined) return undefined;
      keys.push(`${asn} ${bits} ${key}`);
    }
  }
  return keys;
}

const familyBits = new Map([
  ['0001', 32],
  ['0002', 128],
]);

/** { address BIT STRING, maxLength INTEGER OPTIONAL } */
function prefixKey(der: Buffer, prefix: Element, bits: number): string | undefined {
  const [address, maxLengthElement, ...extraFields] = sequence(der, prefix) ?? [];
  if (address?.tag !== tags.bitString || extraFields.length > 0) return undefined;
  const { start, end } = address;
  const unusedBits = der[start] ?? 8;
  const length = (end - start - 1) * 8 - unusedBits;
  if (unusedBits > 7 || length < 0 || length > bits) return undefined;
  // DER requires the unused bits of the last byte to be zero.
  if (((der[end - 1] ?? 0) & ((1 << unusedBits) - 1)) !== 0) return undefined;
  const maxLength = maxLengthElement ? readUnsigned(der, maxLengthElement) : length;
  if (maxLength === undefined || maxLength < length || maxLength > bits) return undefined;
  return `${der.toString('hex', start + 1, end)}/${length}-${maxLength}`;
}

/** { [0] version, customerASID, providers { asID … */
function readAspa(der: Buffer): readonly string[] | undefined {
  const [customer, list, ...extraFields] = fieldsOf(der) ?? [];
  const providers = sequence(der, list)?.map((provider) => readUnsigned(der, provider));
  const asn = readUnsigned(der, customer);
  if (asn === undefined || !providers?.length || extraFields.length > 0) return undefined;
  return providers.includes(undefined) ? undefined : [`${asn} ${providers.join()}`];
}

/** The fields of the single SEQUENCE that makes up the content, without the version. */
function fieldsOf(der: Buffer): readonly Element[] | undefined {
  const outer = readElement(der, 0, der.length);
  const fields = outer?.end === der.length ? sequence(der, outer) : undefined;
  return fields?.[0]?.tag === tags.context0 ? fields.slice(1) : fields;
}

const sequence = (der: Buffer, element: Element | undefined): readonly Element[] | undefined =>
  element?.tag === tags.sequence ? allChildren(der, element, payloadsMaxCount) : undefined;

/** 2.5.29.19, and two of RFC 3779: 1.3.6.1.5.5.7.1.7 and .8 */
const basicConstraints = '551d13';
const ipResources = '2b06010505070107';
const asResources = '2b06010505070108';
/** The index of subjectPublicKeyInfo in a TBSCertificate. */
const keyField = 6;

/**
 * A CA is identified by its resources, because a new key brings a new certificate with a new name.
 * A router is identified by its key, whatever certificate contains it.
 *
 * @returns undefined for other certificates, and for a CA that inherits its resources.
 */
function readCertifiedPayload(der: Buffer): Payloads | undefined {
  const body = childAt(der, readElement(der, 0, der.length), 0);
  const fields = body?.tag === tags.sequence ? (allChildren(der, body) ?? []) : [];
  const extensions = readExtensions(der, fields.at(-1));
  const [ip, as] = [extensions.get(ipResources), extensions.get(asResources)];
  const constraints = extensions.get(basicConstraints);
  if (constraints && isCa(constraints)) {
    if ((!ip && !as) || inherits(ip) || inherits(as)) return undefined;
    return {
      what: 'CA certificates',
      keys: [`${ip?.toString('latin1')} ${as?.toString('latin1')}`],
    };
  }
  const key = fields[keyField];
  if (!as || ip || key?.tag !== tags.sequence) return undefined;
  const keyText = der.toString('latin1', key.start, key.end);
  return { what: 'router keys', keys: [`${as.toString('latin1')} ${keyText}`] };
}

/** [3] { { { oid, critical DEFAULT FALSE, OCTET STRING } … */
export function readExtensions(
  der: Buffer,
  field: Element | undefined,
): ReadonlyMap<string, Buffer> {
  const list = field?.tag === tags.context3 ? childAt(der, field, 0) : undefined;
  const found = new Map<string, Buffer>();
  for (const extension of list ? children(der, list) : []) {
    const parts = children(der, extension, 3);
    const [oid, value] = [parts[0], parts.at(-1)];
    if (!oid || value?.tag !== tags.octetString) continue;
    found.set(der.toString('hex', oid.start, oid.end), der.subarray(value.start, value.end));
  }
  return found;
}

/** { cA BOOLEAN DEFAULT FALSE, … } */
function isCa(der: Buffer): boolean {
  const flag = childAt(der, readElement(der, 0, der.length), 0);
  return flag?.tag === tags.boolean && der[flag.start] === 0xff;
}

/** { { family, NULL } … } or { [0] NULL } */
function inherits(der: Buffer | undefined): boolean {
  const outer = der && readElement(der, 0, der.length);
  if (!outer) return false;
  return children(der, outer).some((choice) => children(der, choice, 2).at(-1)?.tag === tags.null);
}

/** Manifests and CRLs are no loss. They have other names after a CA has changed its key. */
export const hasPayloads = (uri: string): boolean => !/\.(mft|crl)$/.test(uri);
