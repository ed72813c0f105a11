/** A DER element: a tag, two bytes of length and the parts. */
export const element = (tag: number, ...parts: readonly Buffer[]): Buffer => {
  const content = Buffer.concat(parts);
  const length = Buffer.from([0x82, content.length >> 8, content.length & 255]);
  return Buffer.concat([Buffer.from([tag]), length, content]);
};
export const time = (text: string): Buffer => element(0x18, Buffer.from(text));
export const oid = element(0x06, Buffer.from([42]));

/** The part of a signed manifest up to its content. @param nextUpdate e.g. 20261224180000Z */
export function manifest(nextUpdate: string, ...before: readonly Buffer[]): Buffer {
  const number = element(0x02, Buffer.from([1]));
  const times = [time('20260101000000Z'), time(nextUpdate)];
  const content = element(0x30, ...before, number, ...times, oid, element(0x30));
  const encapsulated = element(0x30, oid, element(0xa0, element(0x04, content)));
  const version = element(0x02, Buffer.from([3]));
  const signedData = element(0x30, version, element(0x31), encapsulated, element(0x31));
  return element(0x30, oid, element(0xa0, signedData));
}
