import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { configuredRoa } from '@krillmanager/audit';
import { mebibyte, rethrowAs, usageError } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host';
import { readCaConfiguration } from '@krillmanager/krill-data';
import { parseRoaText, type Roa } from './roa.ts';
import { parseRoaList } from './roa-list.ts';
import type { RoaFile } from './roa-rows.ts';

/** The configured ROAs of a CA. Krill need not run. @param data Krill's data directory */
export async function readRoas(data: string, ca: string): Promise<readonly Roa[]> {
  const { roas, comments } = await readCaConfiguration(data, ca).catch(
    rethrowAs(
      `cannot read the ROAs of CA ${ca}`,
      'see "krillmanager status", or export them from an earlier backup',
    ),
  );
  return [...roas].map((stored) => ({
    ca,
    ...parseRoaText(configuredRoa(stored)),
    comment: comments.get(stored) ?? '',
  }));
}

const largestMiB = 16;

/** It may be a pipe. @throws UserError (usage) */
export async function readRoaFile(file: string, ca: string | undefined): Promise<RoaFile> {
  const end = largestMiB * mebibyte;
  const bytes = await buffer(createReadStream(file, { end })).catch((cause: unknown) => {
    throw usageError(`cannot read ${file}: ${errorCode(cause)}`, 'name a CSV or JSON file', cause);
  });
  if (bytes.length <= end) return parseRoaList(bytes, ca);
  throw usageError(`${file} is larger than ${largestMiB} MiB`, 'use one file for each CA');
}
