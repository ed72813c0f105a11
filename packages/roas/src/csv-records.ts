import { CsvError, parse } from 'csv-parse/sync';

export interface CsvRecord {
  readonly line: number;
  /** Null if its quotes are wrong. */
  readonly fields: readonly string[] | null;
  /** It begins with "#", outside of quotes. */
  readonly hasHash: boolean;
}

const quoteInComment = new Error('a quote in a comment has taken in further lines');

/**
 * Parses CSV into records, each with its first line (from 1), and leaves out empty rows. Quotes are strict: an open one
 * would swallow the next rows, and so remove their ROAs. After a wrong quote, the parser restarts at the next line.
 * @param isComment is asked for lines that begin with "#". A comment ends with its line
 */
export function readRecords(text: string, delimiter: string, isComment: (line: string) => boolean) {
  const bytes = Buffer.from(text);
  // Byte offsets of the lines (latin1 has one character for each byte). The parser counts a quoted CRLF as two lines.
  const ends = [...bytes.toString('latin1').matchAll(/\r\n?|\n/g)];
  const starts = [0, ...ends.map((end) => end.index + end[0].length)];
  const startOf = (line: number): number => starts[line - 1] ?? bytes.length;
  const records: CsvRecord[] = [];
  const commentLines: number[] = [];
  let line = 1;
  const lineIfHash = (): string | null => {
    const whole = bytes.toString('utf8', startOf(line), startOf(line + 1)).trim();
    return whole.startsWith('#') ? whole : null;
  };
  const add = (fields: CsvRecord['fields']): void => {
    const hashLine = lineIfHash();
    if (hashLine !== null && isComment(hashLine)) commentLines.push(line);
    else if (!fields?.every((field) => field === ''))
      records.push({ line, fields, hasHash: hashLine !== null });
  };
  for (; startOf(line) < bytes.length; line += 1) {
    const offset = startOf(line);
    try {
      parse(bytes.subarray(offset), {
        delimiter,
        record_delimiter: ['\r\n', '\n', '\r'],
        relax_column_count: true,
        trim: true,
        on_record: (fields, read) => {
          const spansLines = startOf(line + 1) < offset + read.bytes;
          const hashLine = spansLines ? lineIfHash() : null;
          if (hashLine !== null && isComment(hashLine)) throw quoteInComment;
          add(fields);
          while (startOf(line) < offset + read.bytes) line += 1;
          return null;
        },
      });
    } catch (error) {
      if (error !== quoteInComment && !(error instanceof CsvError)) throw error;
      add(null);
    }
  }
  return { records, commentLines };
}
