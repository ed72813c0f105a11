import { isUtf8 } from 'node:buffer';
import { encodingOf, messageOf, printable, usageError } from '@krillmanager/core';
import { readCsvTable } from './read-csv.ts';
import { readJsonTable } from './read-json.ts';
import { formHint, type Table, type TableFormat } from './table.ts';

/** Reads CSV or JSON. @throws UserError (usage) if the file has another form, or lacks a column */
export function readTable(bytes: Uint8Array, format: TableFormat): Table {
  refuseForms(binaryForms, Buffer.from(bytes.subarray(0, 16)).toString('hex'), format);
  const text = decodeList(bytes);
  if (text.trim() === '') return { unit: 'line', columns: ['ca'], rows: [], commentLines: [] };
  const json = /^\s*[[{]/.test(text) ? parseJson(text) : null;
  if (json && 'value' in json) return readJsonTable(json.value, format);
  // The title of a CSV file may begin like JSON.
  const table = readCsvTable(text, format);
  if (table !== null) return withRequiredColumns(table, format);
  refuseForms(textForms, text.slice(0, 4096), format);
  if (json)
    throw usageError(
      `the file is JSON with an error: ${json.error}`,
      'nothing was changed; correct it, or save it again',
    );
  throw usageError('the file has no header that names its columns', formHint(format));
}

function withRequiredColumns(table: Table, format: TableFormat): Table {
  const { columns, rows } = table;
  const duplicate = columns.find((column, at) => columns.indexOf(column) !== at);
  if (duplicate) throw usageError(`the file has the column "${duplicate}" twice`, formHint(format));
  const missing = format
    .requiredColumns(rows.flatMap(({ cells }) => (typeof cells === 'string' ? [] : cells)))
    .find((column) => !columns.includes(column));
  if (missing) throw usageError(`the file has no column "${missing}"`, formHint(format));
  return table;
}

/** Unlike `decodeText`, it keeps every character, because comments must come back unchanged. */
export function decodeList(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  // Excel's plain "CSV" is in the code page of Windows.
  const isLegacy = encoding === 'utf-8' && !isUtf8(bytes);
  return new TextDecoder(isLegacy ? 'windows-1252' : encoding).decode(bytes);
}

type Form = readonly [sign: RegExp, name: string, remedy?: string];

const askValidator = 'ask the validator for CSV or JSON';

/** Formats that are refused by name. These patterns match the file's first bytes, in hex. */
const binaryForms: readonly Form[] = [
  [/^504b0304/, 'a workbook (xlsx, ods), or another ZIP archive'],
  [/^d0cf11e0/, 'a workbook (xls)'],
  [/^1f8b/, 'compressed with gzip', 'unpack it; for a backup, use "roas export --from"'],
  [/^255044462d/, 'a PDF document'],
  [/^308[0-3].*2a864886/, 'a signed object in DER', askValidator],
];

const textForms: readonly Form[] = [
  [/^\s*</, 'XML or HTML'],
  [/^\s*\{.*\}\s*[\r\n]\{/, 'JSON Lines', 'join the entries with "jq --slurp"'],
  [/^\s*[^\s[{].*"prefix" *:/s, 'JSON with a comment or other text before it', 'remove that'],
  [
    /\/[\d-]+ *=> *(AS)?\d/i,
    'text as from "krillc roas list"',
    'use "krillc --format json roas list"',
  ],
  [/\/\d+ max \d+ as \d/, 'a table for BIRD', askValidator],
  [/ source-as \d/, 'a roa-set for OpenBGPD', askValidator],
  [/^route6?:/m, 'RPSL, with route objects of an IRR'],
  [/^[ -]*(asn|prefix): /im, 'YAML'],
  [
    /^[^,;|\n]*\b(asn?|origin) +(ip )?prefix\b|^ *(ip )?prefix +(max|as|origin)/im,
    'a table with spaces between its columns',
  ],
];

function refuseForms(forms: readonly Form[], beginning: string, format: TableFormat): void {
  const [, name, remedy] = forms.find(([sign]) => sign.test(beginning)) ?? [];
  if (name === undefined) return;
  throw usageError(
    `the file is ${name}`,
    remedy ? `nothing was changed; ${remedy}` : formHint(format),
  );
}

function parseJson(text: string): { value: unknown } | { error: string } {
  try {
    return { value: JSON.parse(text) };
  } catch (error) {
    return { error: printable(messageOf(error)) };
  }
}
