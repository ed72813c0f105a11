import { crc32 } from 'node:zlib';
import { eachObject, type PathOrFd } from '../scan-file.ts';
import { KeyTable } from './key-table.ts';

/** What the update does to a served object. */
export type FateOf = (uri: string, base64: Buffer) => 'unchanged' | 'replaced' | 'withdrawn';

/** Indexes the offered snapshot, to compare served objects. A CRC suffices: this guards only against accidents. */
export async function compareBySnapshot(
  offered: PathOrFd,
  what: string,
  stop: AbortSignal,
): Promise<FateOf> {
  const checksumByUri = new KeyTable();
  await eachObject(offered, what, stop, (uri, body) => {
    checksumByUri.set(uri, crc32(body));
  });
  return (uri, body) => {
    const checksum = checksumByUri.get(uri);
    if (checksum === undefined) return 'withdrawn';
    return checksum === crc32(body) ? 'unchanged' : 'replaced';
  };
}
