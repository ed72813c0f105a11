import { isIP } from 'node:net';
import { printable, typedWord, usageError } from '@krillmanager/core';
import { stringify } from 'csv-stringify/sync';
import { type CsvRecord, decodeCsv, readRecords } from './csv-records.ts';
import { canonicalAddress, prefixBits } from './prefixes.ts';
import { type Roa, roaText, sortRoas } from './roa.ts';

/** Ours, and those of validators, without case and punctuation. */
const columnNames = {
  ca: /^ca$/,
  asn: /^(asn?|asnumber|origin(asn?)?)$/,
  prefix: /^(ip)?prefix$/,
  max_length: /^max(imum)?(prefix)?len(gth)?$/,
  comment: /^comments?$/,
};
type Column = keyof typeof columnNames;
const columns = Object.keys(columnNames) as Column[];
const columnOf = (name: string): Column | undefined =>
  columns.find((column) => columnNames[column].test(name.toLowerCase().replaceAll(/[\W_]/g, '')));

/** A spreadsheet may take these for a formula, a number, a truth value or a date. */
const notPlainText =
  /^(\P{L}|(true|false)\s*$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\W*\d)/iu;
const markText = (text: string): string => (notPlainText.test(text) ? `'${text}` : text);
const unmarkText = (cell: string): string =>
  markText(cell.slice(1)) === cell ? cell.slice(1) : cell;

export const formatCsv = (roas: readonly Roa[]): string =>
  stringify(
    sortRoas(roas).map((roa) => ({ ...roa, ca: markText(roa.ca), comment: markText(roa.comment) })),
    // Spreadsheets also split at semicolons and tabs.
    { header: true, columns, quoted_match: /[;\t\r]|\s$/ },
  );

export interface RoaFile {
  readonly rows: readonly (Roa & { readonly line: number })[];
  readonly wrong: readonly { readonly line: number; readonly why: string }[];
  readonly hasComments: boolean;
}

/**
 * @param ca the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if the header is wrong
 */
export function parseCsv(bytes: Uint8Array, ca?: string): RoaFile {
  const text = decodeCsv(bytes);
  if (text.trim() === '') return { rows: [], wrong: [], hasComments: false };
  const header = findHeader(text);
  checkColumns(header.order, ca);
  const rows = new Map<string, RoaFile['rows'][number]>();
  const wrong: RoaFile['wrong'][number][] = [];
  let hasOthers = false;
  for (const { line, fields } of readRecords(text, header.delimiter)) {
    if (fields?.join() === header.text) continue;
    if (line < header.line) {
      // A spreadsheet may have sorted the header among the rows.
      const isRoa = fields?.some((field) => isIP(field.split('/')[0] ?? ''));
      if (isRoa) wrong.push({ line, why: 'it is above the header: move the header to the top' });
      continue;
    }
    const roa = parseRow(fields, header.order, ca);
    if (typeof roa === 'string') wrong.push({ line, why: roa });
    else if (ca !== undefined && roa.ca !== ca) hasOthers = true;
    else {
      const key = `${roa.ca} ${roaText(roa)}`;
      const first = rows.get(key) ?? { ...roa, line };
      if (first.comment === roa.comment) rows.set(key, first);
      else wrong.push({ line, why: `line ${first.line} has this ROA with another comment` });
    }
  }
  if (hasOthers && rows.size + wrong.length === 0) {
    throw usageError(`the file has no row of CA ${ca}`, 'nothing was changed; correct --ca');
  }
  return { rows: [...rows.values()], wrong, hasComments: header.order.includes('comment') };
}

type Order = readonly (Column | undefined)[];
const headerHint = `nothing was changed; save it as CSV that begins with ${columns.join()}`;
const headerWithinChars = 16_384;

function findHeader(text: string) {
  for (const delimiter of ',;\t|') {
    for (const { line, fields } of readRecords(text.slice(0, headerWithinChars), delimiter)) {
      const order: Order = fields?.map(columnOf) ?? [];
      if (new Set(order.filter(Boolean)).size < 2) continue;
      return { delimiter, line, order, text: String(fields?.join()) };
    }
  }
  throw usageError('the file has no header that names its columns', headerHint);
}

function checkColumns(order: Order, ca: string | undefined): void {
  const twice = columns.find((column) => order.indexOf(column) !== order.lastIndexOf(column));
  if (twice) throw usageError(`the file has the column "${twice}" twice`, headerHint);
  // If max_length were optional, a typo in its name would make more specific routes invalid.
  const missing = (['asn', 'prefix', 'max_length'] as const).find((each) => !order.includes(each));
  if (missing) throw usageError(`the file has no column "${missing}"`, headerHint);
  if (ca !== undefined || order.includes('ca')) return;
  throw usageError('the file has no column "ca"', 'nothing was changed; name the CA with --ca');
}

const quoted = (value: string): string => `"${printable(value).slice(0, 60)}"`;

/** @returns the ROA, or what is wrong */
function parseRow(fields: CsvRecord['fields'], order: Order, givenCa = ''): Roa | string {
  if (fields === null)
    return 'a quote is misplaced: quote the whole field, and double the quotes inside it';
  if (fields.slice(order.length).some(Boolean))
    return 'it has more fields than the header: quote a comment that contains the separator';
  if (order.slice(fields.length).some((column) => column && column !== 'comment'))
    return 'it has too few fields';
  const cell = (column: Column): string => fields[order.indexOf(column)] ?? '';
  const word = (column: Column): string => typedWord(cell(column)).replace(/^'/, '');

  const ca = order.includes('ca') ? word('ca') : givenCa;
  if (ca === '') return 'it names no CA';
  const asn = Number(/^(?:AS ?)?(\d+)$/i.exec(word('asn'))?.[1]);
  if (!(asn < 2 ** 32)) return `${quoted(cell('asn'))} is not an ASN, such as 64496 or AS64496`;

  const [, address = '', digits] = /^([\da-f.:]+)\/(\d+)$/i.exec(word('prefix')) ?? [];
  const [length, width] = [Number(digits), isIP(address) === 4 ? 32 : 128];
  if (!isIP(address) || length > width)
    return `${quoted(cell('prefix'))} is not a prefix, such as 192.0.2.0/24`;
  const prefix = `${canonicalAddress(address)}/${length}`;
  if (prefixBits(address).includes('1', 1 + length)) return `${prefix} has host bits set`;

  const max_length = Number(/^\/?(\d+)(?:\.0+)?$/.exec(word('max_length') || `${length}`)?.[1]);
  if (!(length <= max_length && max_length <= width))
    return `max_length ${quoted(cell('max_length'))} is not a number from ${length} to ${width}`;
  return { ca, asn, prefix, max_length, comment: unmarkText(cell('comment')) };
}
