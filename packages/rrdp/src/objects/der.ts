/** One element of BER (X.690): a tag, and the position of its content in the buffer. */
export interface Element {
  readonly tag: number;
  readonly start: number;
  readonly end: number;
}

/** A hostile object may have millions of elements, side by side or nested. */
const indefiniteMaxDepth = 16;
const childrenMaxCount = 100;
/** BER splits a content into parts of about 1,000 bytes, and an RIR's manifest has megabytes. */
const partsMaxCount = 65_536;

export const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  context0: 0xa0,
  context3: 0xa3,
  octetStringInParts: 0x24,
} as const;

/**
 * The element at `offset`, which must end within `limit`. Undefined if it is not well-formed. RPKI
 * objects have no multi-byte tags. They should have no indefinite lengths (RFC 6488, 3), but the signed
 * objects of some CAs do.
 */
export function readElement(
  der: Buffer,
  offset: number,
  limit: number,
  depth = 0,
): Element | undefined {
  const tag = der[offset];
  const firstByte = der[offset + 1];
  if (offset + 2 > limit || !tag || firstByte === undefined) return undefined;
  // Tag bits 0x1f begin a multi-byte tag. A length byte of 0x80 is indefinite, and 0x80 + n announces n length bytes.
  if ((tag & 0x1f) === 0x1f) return undefined;
  if (firstByte === 0x80) {
    const end = indefiniteEnd(der, offset + 2, limit, depth);
    return end === undefined ? undefined : { tag, start: offset + 2, end };
  }
  const lengthBytes = firstByte < 0x80 ? 0 : firstByte & 0x7f;
  if (lengthBytes > 4 || offset + 2 + lengthBytes > limit) return undefined;
  const length = lengthBytes === 0 ? firstByte : der.readUIntBE(offset + 2, lengthBytes);
  const start = offset + 2 + lengthBytes;
  return start + length <= limit ? { tag, start, end: start + length } : undefined;
}

/** The position after the two zeros that end the content. Those zeros are not an element (X.690, 8.1.5). */
function indefiniteEnd(
  der: Buffer,
  start: number,
  limit: number,
  depth: number,
): number | undefined {
  if (depth === indefiniteMaxDepth) return undefined;
  for (let offset = start; ;) {
    if (offset + 2 <= limit && der[offset] === 0 && der[offset + 1] === 0) return offset + 2;
    const child = readElement(der, offset, limit, depth + 1);
    if (!child) return undefined;
    offset = child.end;
  }
}

/** The first `maxCount` direct children of an element, up to the first one that is not well-formed. */
export function children(der: Buffer, parent: Element, maxCount = childrenMaxCount): Element[] {
  const elements: Element[] = [];
  for (let offset = parent.start; offset < parent.end && elements.length < maxCount;) {
    const child = readElement(der, offset, parent.end);
    if (!child) break;
    elements.push(child);
    offset = child.end;
  }
  return elements;
}

/** All direct children. Undefined if they are not well-formed, do not fill the element, or are more than `maxCount`. */
export function allChildren(
  der: Buffer,
  parent: Element,
  maxCount = childrenMaxCount,
): readonly Element[] | undefined {
  const elements = children(der, parent, maxCount);
  return (elements.at(-1)?.end ?? parent.start) === parent.end ? elements : undefined;
}

/** A number from 0 to 2^32 - 1 in its shortest form, like an AS number. Else undefined. */
export function readUnsigned(der: Buffer, element: Element | undefined): number | undefined {
  if (element?.tag !== tags.integer) return undefined;
  const { start, end } = element;
  const [firstByte = 0x80, second = 0] = der.subarray(start, end);
  // INTEGER is signed: a first byte from 0x80 on is negative, and a leading zero is allowed only before such a byte.
  const isPadded = firstByte === 0 && end - start > 1;
  if (firstByte >= 0x80 || (isPadded && second < 0x80) || end - start > (isPadded ? 5 : 4)) {
    return undefined;
  }
  return der.readUIntBE(start, end - start);
}

/** The direct child with this index, beginning with 0. Undefined if there are fewer. */
export const childAt = (
  der: Buffer,
  parent: Element | undefined,
  index: number,
): Element | undefined => parent && children(der, parent, index + 1)[index];

/** A UTCTime or GeneralizedTime (RFC 5280, 4.1.2.5) in seconds since 1970. Else undefined. */
export function readTime(der: Buffer, element: Element | undefined): number | undefined {
  const isUtc = element?.tag === tags.utcTime;
  if (!isUtc && element?.tag !== tags.generalizedTime) return undefined;
  const { start, end } = element;
  const offset = start + (isUtc ? 2 : 4);
  // The year is followed by MMDDHHMMSS and "Z" (0x5a).
  if (end !== offset + 11 || der[end - 1] !== 0x5a) return undefined;
  const digits = readDigits(der, start, offset);
  const year = isUtc ? digits + (digits >= 50 ? 1900 : 2000) : digits;
  const month = readDigits(der, offset, offset + 2);
  const day = readDigits(der, offset + 2, offset + 4);
  const hour = readDigits(der, offset + 4, offset + 6);
  const minute = readDigits(der, offset + 6, offset + 8);
  const second = readDigits(der, offset + 8, offset + 10);
  const isValidTime = hour < 24 && minute < 60 && second < 60;
  if (!isValidTime || !(year >= 1000 && month >= 1 && month <= 12)) return undefined;
  const time = Date.UTC(year, month - 1, day, hour, minute, second);
  // A day that does not exist becomes one of another month.
  return new Date(time).getUTCDate() === day ? time / 1000 : undefined;
}

/** NaN if there is anything but digits. Every comparison with NaN is false. */
function readDigits(der: Buffer, from: number, to: number): number {
  let value = 0;
  for (let offset = from; offset < to; offset += 1) {
    const digit = (der[offset] ?? 0) - 0x30;
    value = digit >= 0 && digit <= 9 ? value * 10 + digit : Number.NaN;
  }
  return value;
}

/** ContentInfo { type, [0] { SignedData { version, digests, { type, [0] { OCTET STRING { … */
export function signedContent(der: Buffer) {
  const signedData = childAt(der, childAt(der, readElement(der, 0, der.length), 1), 0);
  const encapsulated = childAt(der, signedData, 2);
  const type = childAt(der, encapsulated, 0);
  const content = contentOf(der, childAt(der, childAt(der, encapsulated, 1), 0));
  if (!type || !content) return undefined;
  return { type: der.toString('hex', type.start, type.end), content };
}

function contentOf(der: Buffer, octets: Element | undefined): Buffer | undefined {
  if (octets?.tag === tags.octetString) return der.subarray(octets.start, octets.end);
  if (octets?.tag !== tags.octetStringInParts) return undefined;
  const parts = children(der, octets, partsMaxCount);
  return Buffer.concat(parts.map(({ start, end }) => der.subarray(start, end)));
}
