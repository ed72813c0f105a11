/** What earlier versions of a file have listed. `apply` removes only that: anything else was added by hand. */
import { UserError } from '@krillmanager/core';
import type { OfCa, PayloadKind } from './payload-kinds.ts';
import { decodeList } from './read-table.ts';

export interface EarlierVersions {
  readonly cas: ReadonlySet<string>;
  /** As from `keysOf`. */
  readonly keys: ReadonlySet<string>;
}

/**
 * Wrong rows were never applied, so they are left out.
 * @param onUnreadable gets the error of a version that is no such file at all
 */
export async function readEarlierVersions<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  versions: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  onlyCa: string | undefined,
  onUnreadable: (error: UserError) => void,
): Promise<EarlierVersions> {
  const [cas, keys, knownRows] = [new Set<string>(), new Set<string>(), new Set<string>()];
  for await (const bytes of versions) {
    try {
      // Versions share most rows, and a history has thousands. So each row is parsed once.
      const lines = decodeList(bytes)
        .replaceAll(/\r\n?/g, '\n')
        .split('\n')
        .filter((line) => !knownRows.has(line));
      const file = kind.parse(Buffer.from(lines.join('\n')), onlyCa);
      for (const row of file.rows) {
        cas.add(row.ca);
        for (const key of kind.keysOf(row)) keys.add(key);
        const text = lines[row.line - 1] ?? '';
        const isWholeRow = file.unit === 'line' && text.split('"').length % 2 === 1;
        if (isWholeRow) knownRows.add(text);
      }
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      onUnreadable(error);
    }
  }
  return { cas, keys };
}
