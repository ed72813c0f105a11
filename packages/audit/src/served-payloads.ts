/** The payloads of an RRDP snapshot as texts. It reads no certificate of a ROA, so it is quick. */

import { readPayloads } from '@krillmanager/rrdp/objects/read-payloads';
import { eachObject } from '@krillmanager/rrdp/scan-file';
import { publishedAspa } from './payload-text.ts';
import { publishedRoa } from './roa-text.ts';

export interface ServedPayload {
  /** The publication point, without a slash at its end. */
  readonly directory: string;
  readonly kind: 'ROA' | 'ASPA' | 'other';
  readonly text: string;
}

export async function readServedPayloads(snapshot: string): Promise<readonly ServedPayload[]> {
  const payloads: ServedPayload[] = [];
  await eachObject(snapshot, snapshot, new AbortController().signal, (uri, base64) => {
    for (const payload of payloadsOf(uri, base64)) payloads.push(payload);
  });
  return payloads;
}

export function payloadsOf(uri: string, base64: Buffer): readonly ServedPayload[] {
  if (uri.endsWith('.crl') || uri.endsWith('.mft')) return [];
  const directory = uri.slice(0, uri.lastIndexOf('/'));
  // An object without readable payloads counts as one payload, which its URI identifies.
  const { what, keys = [uri] } =
    readPayloads(uri, Buffer.from(base64.toString('latin1'), 'base64')) ?? {};
  return keys.map((key) => {
    if (what === 'ROA payloads') return { directory, kind: 'ROA', text: publishedRoa(key) };
    return what === 'ASPAs'
      ? { directory, kind: 'ASPA', text: publishedAspa(key) }
      : { directory, kind: 'other', text: key };
  });
}
