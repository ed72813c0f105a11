import { createHash, hash } from 'node:crypto';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';

/** A backup has tens of thousands of smaller files, and a stream costs far more than their hash. */
const maxAtOnceBytes = 1024 * 1024;

/** SHA-256, in hex. It may block the process, so it is not for files on the volume. */
export async function hashFile(file: string): Promise<string> {
  if (statSync(file).size <= maxAtOnceBytes) return hash('sha256', readFileSync(file));
  const streamed = createHash('sha256');
  await pipeline(createReadStream(file), streamed);
  return streamed.digest('hex');
}
