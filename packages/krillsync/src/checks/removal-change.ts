/**
 * The two versions between which a removal is measured, and helpers to read them.
 *
 * Invariant: damage to the served version does not block an update, which may repair it.
 */

import { hasPayloads, readPayloads } from '@krillmanager/rrdp/objects/read-payloads';
import { SourceError } from '@krillmanager/rrdp/source-error';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import type { State } from '../update/state.ts';

export interface Change {
  /** The served version. */
  readonly before: VersionFiles;
  /** The version that the source offers. */
  readonly after: VersionFiles;
  readonly state: State;
}

export const isRoa = (uri: string): boolean => uri.endsWith('.roa');

/** An object without readable payloads counts as one payload, which its URI identifies. */
export function payloadsOf(uri: string, base64: Buffer): readonly string[] {
  if (!hasPayloads(uri)) return [];
  return readPayloads(uri, Buffer.from(base64.toString('latin1'), 'base64'))?.keys ?? [uri];
}

/** Logs a warning and returns undefined if the served files are invalid. */
export async function tryReadServed<T>({ log }: Setup, read: () => Promise<T>) {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    log.warn(`cannot find all that the update removes: ${error.message}`);
    return undefined;
  }
}
