import { isUtf8 } from 'node:buffer';
import { encodingOf, messageOf, printable, usageError } from '@krillmanager/core';
import { readAspas } from './listed-aspas.ts';
import { readCsvTable } from './roa-csv.ts';
import { readJsonTable } from './roa-json.ts';
import { formHint, parseRows, type RoaFile } from './roa-rows.ts';

/**
 * Reads a list of ROAs as CSV or JSON.
 * @param ca the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if it has another form, or lacks a column
 */
export function parseRoaList(bytes: Uint8Array, ca?: string): RoaFile {
  const text = decodeList(bytes);
  if (text.trim() === '')
    return { unit: 'line', rows: [], wrong: [], commentLines: [], hasComments: false };
  const json = /^\s*[[{]/.test(text) ? parseJson(text) : null;
  // The title of a CSV file may begin like JSON.
  const table = json && 'value' in json ? readJsonTable(json.value) : readCsvTable(text);
  const aspas = json && 'value' in json ? readAspas(json.value) : [];
  if (table !== null) return { ...parseRows(table, ca), ...(aspas.length > 0 && { aspas }) };
  refuseForms(textForms, text.slice(0, 4096));
  if (json && 'error' in json)
    throw usageError(
      `the file is JSON with an error: ${json.error}`,
      'nothing was changed; correct it, or save it again',
    );
  throw usageError('the file has no header that names its columns', formHint);
}

/** Unlike `decodeText`, it keeps every character, because comments must come back unchanged. */
export function decodeList(bytes: Uint8Array): string {
  refuseForms(binaryForms, Buffer.from(bytes.subarray(0, 16)).toString('hex'));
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

function refuseForms(forms: readonly Form[], beginning: string): void {
  const [, name, remedy] = forms.find(([sign]) => sign.test(beginning)) ?? [];
  if (name === undefined) return;
  throw usageError(`the file is ${name}`, remedy ? `nothing was changed; ${remedy}` : formHint);
}

export function parseJson(text: string): { value: unknown } | { error: string } {
  try {
    return { value: JSON.parse(text) };
  } catch (error) {
    return { error: printable(messageOf(error)) };
  }
}
