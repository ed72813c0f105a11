import { createReadStream } from 'node:fs';
import { mebibyte, usageError } from '@krillmanager/core';
import { errorCode } from '@krillmanager/host/files/read-text';
import { readAtMost } from '@krillmanager/host/network/http';

const maxMiB = 16;

/** A file that `apply` is given. It may be a pipe, and "-" is standard input. @throws UserError (usage) */
export async function readList(file: string, { mayBeEmpty = false } = {}): Promise<Buffer> {
  const [name, stream] =
    file === '-' ? ['standard input', process.stdin] : [file, createReadStream(file)];
  const bytes = await readAtMost(stream, maxMiB * mebibyte).catch((cause: unknown) => {
    const code = errorCode(cause);
    throw code === null
      ? usageError(`${name} is larger than ${maxMiB} MiB`, 'use one file for each CA')
      : usageError(`cannot read ${name}: ${code}`, 'name a CSV or JSON file', cause);
  });
  if (bytes.length > 0 || mayBeEmpty) return bytes;
  throw usageError(`${name} is empty`, 'nothing was changed; check the program that wrote it');
}
