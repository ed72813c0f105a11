import type { Attributes } from './rrdp-scanner.ts';
import { refuse } from './source-error.ts';

export interface Version {
  /** UUID in lower case. */
  readonly session: string;
  readonly serial: number;
}

const namespace = 'http://www.ripe.net/rpki/rrdp';
const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;
// The first serial is 1 (RFC 8182, 3.3.1), but Krill began with 0 until 0.9.3.
const serialPattern = /^(?:0|[1-9][0-9]{0,15})$/;
const hashPattern = /^[0-9a-f]{64}$/i;

export const isSession = (text: string): boolean => uuid.test(text);

/** Some servers repeat the namespace on every element, or declare others without using them. */
const isDeclaration = (name: string): boolean => name === 'xmlns' || name.startsWith('xmlns:');

/** The attributes must be exactly those that RFC 8182 lists. */
export function exactAttributes(
  what: string,
  attributes: Attributes,
  ...names: readonly string[]
): readonly string[] {
  const unknown = [...attributes.keys()].find(
    (name) => !names.includes(name) && !isDeclaration(name),
  );
  if (unknown !== undefined) throw refuse(`${what}: unknown attribute "${unknown}"`);
  return names.map((name) => {
    const value = attributes.get(name);
    if (value === undefined) throw refuse(`${what}: attribute "${name}" is missing`);
    return value;
  });
}

/** The root elements of notifications, snapshots and deltas have the same attributes. */
export function parseRoot(
  what: string,
  expected: 'notification' | 'snapshot' | 'delta',
  name: string,
  attributes: Attributes,
): Version {
  if (name !== expected) throw refuse(`${what}: root element is <${name}>, not <${expected}>`);
  const names = ['xmlns', 'version', 'session_id', 'serial'];
  const [xmlns, version, session = '', serial = ''] = exactAttributes(what, attributes, ...names);
  if (xmlns !== namespace) throw refuse(`${what}: namespace is not ${namespace}`);
  if (version !== '1') throw refuse(`${what}: version is "${version}", not "1"`);
  if (!isSession(session)) throw refuse(`${what}: session_id "${session}" is not a UUID`);
  return { session: session.toLowerCase(), serial: parseSerial(what, serial) };
}

export function parseSerial(what: string, text: string): number {
  const serial = Number(text);
  if (!serialPattern.test(text) || !Number.isSafeInteger(serial)) {
    throw refuse(`${what}: serial "${text.slice(0, 40)}" is not a usable number`);
  }
  return serial;
}

export function parseHash(what: string, text: string): string {
  if (!hashPattern.test(text)) throw refuse(`${what}: hash is not 64 hexadecimal digits`);
  return text.toLowerCase();
}
