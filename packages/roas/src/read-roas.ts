import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { configuredRoa } from '@krillmanager/audit';
import { mebibyte, rethrowAs, usageError } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host';
import {
  type DataWithCopy,
  readCaConfiguration,
  readPreferringCopy,
} from '@krillmanager/krill-data';
import type { RoaPorts } from './ports.ts';
import { parseRoaText, type Roa } from './roa.ts';
import { parseRoaList } from './roa-list.ts';
import type { RoaFile } from './roa-rows.ts';

export async function openRoaSource(machine: Pick<RoaPorts, 'roaSources'>): Promise<DataWithCopy> {
  const { data, copy } = machine.roaSources();
  return { data: await data(), copy: await copy() };
}

/** The configured ROAs of a CA. Krill need not run. */
export async function readRoas(source: DataWithCopy, ca: string): Promise<readonly Roa[]> {
  const read = (data: string) => readCaConfiguration(data, ca);
  const { roas, comments } = await readPreferringCopy(source, ca, read).catch(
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
