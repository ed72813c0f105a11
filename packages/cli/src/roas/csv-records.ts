import { isUtf8 } from 'node:buffer';
import { encodingOf } from '@krillmanager/core';
import { CsvError, parse } from 'csv-parse/sync';

export interface CsvRecord {
  /** Where it begins, from 1. */
  readonly line: number;
  /** Null if its quotes are wrong. */
  readonly fields: readonly string[] | null;
}

/** Unlike `decodeText`, it keeps every character, because comments must come back unchanged. */
export function decodeCsv(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  // Excel's plain "CSV" is in the code page of Windows.
  const isLegacy = encoding === 'utf-8' && !isUtf8(bytes);
  return new TextDecoder(isLegacy ? 'windows-1252' : encoding).decode(bytes);
}

/** "#REF!" and "#N/A" are a spreadsheet's errors. To skip such a row would remove its ROA. */
const remark = /^\s*#(?![A-Z/0]+[!?]|N\/A)/;

/**
 * The records without empty rows and remarks. Quotes are strict: an open one would swallow the next
 * rows, and so remove their ROAs. After a wrong one, it goes on with the next line.
 */
export function readRecords(text: string, delimiter: string): readonly CsvRecord[] {
  const bytes = Buffer.from(text);
  // The parser's own count takes a quoted CRLF for two lines.
  const ends = [...bytes.toString('latin1').matchAll(/\r\n?|\n/g)];
  const starts = [0, ...ends.map((end) => end.index + end[0].length)];
  const startOf = (line: number): number => starts[line - 1] ?? bytes.length;
  const records: CsvRecord[] = [];
  let line = 1;
  const add = (fields: CsvRecord['fields']): void => {
    const isRemark = remark.test(bytes.toString('latin1', startOf(line), startOf(line + 1)));
    if (!isRemark && !fields?.every((field) => field === '')) records.push({ line, fields });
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
          add(fields);
          while (startOf(line) < offset + read.bytes) line += 1;
          return null;
        },
      });
    } catch (error) {
      if (!(error instanceof CsvError)) throw error;
      add(null);
    }
  }
  return records;
}
