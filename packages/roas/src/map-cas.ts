import { Readable } from 'node:stream';

/** Each call mostly waits for the volume or for Krill. Node has four threads for files. */
const concurrency = 4;

/** Does the work for several CAs at a time. @returns the results, in the order of the CAs */
export const mapCas = <Ca, T>(cas: Iterable<Ca>, work: (ca: Ca) => Promise<T>): Promise<T[]> =>
  Readable.from(cas).map(work, { concurrency }).toArray();
