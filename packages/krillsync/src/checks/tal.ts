/**
 * Reads and formats trust anchor locators (TALs, RFC 8630).
 *
 * Invariant: a parsed TAL has a valid public key and at least one rsync or https URI.
 */

import { createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { decodeText } from '@krillmanager/core/decode-text';
import { KrillsyncError, messageOf } from '../krillsync-error.ts';

export interface Tal {
  readonly file: string;
  readonly uris: readonly string[];
  readonly key: Buffer;
}

/**
 * Also accepts variants that relying parties refuse but that have only one meaning: a byte-order
 * mark, UTF-16, white space, or no empty line before the key.
 *
 * @throws KrillsyncError (usage) if the file cannot be read or is not a TAL.
 */
export function readTal(file: string): Tal {
  const lines = readTalText(file)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const uris = lines.filter(isUri);
  if (uris.length === 0)
    throw invalidTalError(file, 'it names no rsync or https URI of a certificate');
  const key = parsePublicKey(lines.filter((line) => !isUri(line)).join(''));
  if (!key) throw invalidTalError(file, 'after its URIs, it has no public key in base64');
  return { file, uris, key };
}

const isUri = (line: string): boolean =>
  /^(rsync|https):\/\/\S+$/i.test(line) && URL.canParse(line);

const invalidTalError = (file: string, why: string): KrillsyncError =>
  new KrillsyncError('usage', `${file} is no trust anchor locator: ${why}`);

function readTalText(file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch (cause) {
    throw new KrillsyncError('usage', `cannot read ${file}: ${messageOf(cause)}`, { cause });
  }
}

function parsePublicKey(base64: string): Buffer | undefined {
  const der = { format: 'der', type: 'spki' } as const;
  try {
    return createPublicKey({ key: Buffer.from(base64, 'base64'), ...der }).export(der);
  } catch {
    return undefined;
  }
}

/** In the form that every version of rpki-client can read. */
export const formatTal = (uri: string, { key }: Tal): string =>
  `${uri}\n\n${key.toString('base64').replace(/.{64}/g, '$&\n')}\n`;
