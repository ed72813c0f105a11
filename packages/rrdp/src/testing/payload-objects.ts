import { element } from './manifest.ts';

/** Prefixes look like "10.0.0.0/24-26". Only IPv4 and whole bytes are supported. */
export interface RoaContent {
  readonly as: number;
  readonly prefixes: readonly string[];
}

const roaType = '2a864886f70d0109100118';
const aspaType = '2a864886f70d0109100131';

/** `issuance` makes two objects with the same content differ, like a new signature. */
export const roa = ({ as, prefixes }: RoaContent, issuance = 0): Buffer => {
  const addresses = element(0x30, ...prefixes.map(address));
  const family = element(0x30, element(0x04, Buffer.from([0, 1])), addresses);
  return signed(roaType, element(0x30, integer(as), element(0x30, family)), issuance);
};

export const aspa = (customer: number, providers: readonly number[], issuance = 0): Buffer => {
  const version = element(0xa0, integer(1));
  const list = element(0x30, ...providers.map(integer));
  return signed(aspaType, element(0x30, version, integer(customer), list), issuance);
};

/** @param resources any text as the content of an RFC 3779 extension. */
export const caCertificate = (resources: string, key: string): Buffer => {
  const constraints = element(0x30, element(0x01, Buffer.from([0xff])));
  const addresses = element(0x30, element(0x30, element(0x04, Buffer.from(resources))));
  return certificate(
    key,
    extension('551d13', constraints),
    extension('2b06010505070107', addresses),
  );
};

/** A router's certificate (RFC 8209). */
export const routerCertificate = (as: number, key: string): Buffer => {
  const numbers = element(0x30, element(0xa0, element(0x30, integer(as))));
  return certificate(key, extension('2b06010505070108', numbers));
};

export const integer = (value: number): Buffer => {
  const bytes = Buffer.from(value.toString(16).padStart(10, '0'), 'hex');
  const first = bytes.findIndex((byte, at) => byte !== 0 || at === bytes.length - 1);
  const isNegative = (bytes[first] ?? 0) >= 0x80;
  return element(0x02, bytes.subarray(isNegative ? first - 1 : first));
};

function address(text: string): Buffer {
  const [ip = '', length = '', most] = text.split(/[/-]/);
  const bytes = Math.ceil(Number(length) / 8);
  const bits = Buffer.from([
    bytes * 8 - Number(length),
    ...ip.split('.').slice(0, bytes).map(Number),
  ]);
  return element(0x30, element(0x03, bits), ...(most === undefined ? [] : [integer(Number(most))]));
}

export function signed(type: string, content: Buffer, issuance = 0): Buffer {
  const contentType = element(0x06, Buffer.from(type, 'hex'));
  const encapsulated = element(0x30, contentType, element(0xa0, element(0x04, content)));
  const signer = element(0x31, integer(issuance));
  const signedData = element(0x30, integer(3), element(0x31), encapsulated, signer);
  return element(0x30, element(0x06, Buffer.from([42])), element(0xa0, signedData));
}

const extension = (oid: string, value: Buffer): Buffer =>
  element(0x30, element(0x06, Buffer.from(oid, 'hex')), element(0x04, value));

function certificate(key: string, ...extensions: readonly Buffer[]): Buffer {
  const nothing = element(0x30);
  const head = [element(0xa0, integer(2)), integer(1), nothing, nothing, nothing, nothing];
  const all = element(0xa3, element(0x30, ...extensions));
  return element(0x30, element(0x30, ...head, element(0x30, Buffer.from(key)), all));
}
