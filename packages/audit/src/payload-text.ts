/**
 * The audit compares payloads as text, in Krill's notation. There are three kinds:
 * - a ROA: "192.0.2.0/24 => 64496"
 * - an ASPA: "AS64496 => AS1, AS2"
 * - a router key: "ROUTER-0000FBF0-KEYID", with the AS number in hex
 */

import { readPayloads } from '@krillmanager/rrdp/objects/read-payloads';
import { readCertificate } from './read-objects.ts';
import { asNumbers, containsRange, type Resources } from './resources.ts';
import { isRoaCovered, publishedRoa } from './roa-text.ts';

export const kindOf = (payload: string) =>
  payload.startsWith('AS') ? 'aspas' : payload.startsWith('ROUTER') ? 'routerKeys' : 'roas';

export function aspaText(customer: number, providers: Iterable<number>): string {
  const sorted = [...providers].toSorted((a, b) => a - b);
  return `AS${customer} => ${sorted.map((asn) => `AS${asn}`).join(', ')}`;
}

/** @param key as krillsync's parser gives it: "CUSTOMER PROVIDER,PROVIDER" */
export function publishedAspa(key: string): string {
  const [customer = 0, ...providers] = key.split(/[ ,]/).map(Number);
  return aspaText(customer, providers);
}

/** The payloads of a published file. A malformed file, or one of another type, has none. */
export function payloadsIn(name: string, der: Buffer): readonly string[] {
  const { what: kind, keys: rawPayloads = [] } = readPayloads(name, der) ?? {};
  if (kind === 'ROA payloads') return rawPayloads.map(publishedRoa);
  if (kind === 'ASPAs') return rawPayloads.map(publishedAspa);
  const routerCertificate = kind === 'router keys' ? readCertificate(der) : undefined;
  return (routerCertificate?.resources.get(asNumbers) ?? []).map(([asn]) =>
    `ROUTER-${asn.toString(16).padStart(8, '0')}-${routerCertificate?.id}`.toUpperCase(),
  );
}

/** Whether a certificate with these resources has the payload's prefix or AS number. */
export function isCovered(payload: string, resources: Resources): boolean {
  if (kindOf(payload) === 'roas') return isRoaCovered(payload, resources);
  const aspaCustomer = /^AS(\d+)/.exec(payload)?.[1];
  const [, routerAsnHex] = payload.split('-');
  const asn = BigInt(aspaCustomer ?? `0x${routerAsnHex}`);
  return containsRange(resources, asNumbers, [asn, asn]);
}
