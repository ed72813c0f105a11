// The file of ASPAs. All rows of one customer AS make up its ASPA, so a provider is one line in git.
import { isObject, typedWord, usageError } from '@krillmanager/core';
import { stringify } from 'csv-stringify/sync';
import { type CaAspa, sortAspas } from './aspa.ts';
import { readRecords } from './csv-records.ts';
import { markText } from './roa-csv.ts';
import { decodeList, parseJson } from './roa-list.ts';
import { maxRows, parseAsn, quoted, type RoaFile, tooManyRows } from './roa-rows.ts';

export interface AspaFile extends Pick<RoaFile, 'unit' | 'wrong' | 'commentLines'> {
  /** The first line of each CA. A row with the customer "none" lists a CA without ASPAs. */
  readonly cas: ReadonlyMap<string, number>;
  readonly aspas: readonly (CaAspa & { readonly line: number })[];
}

const columnNames = { ca: /^ca$/, customer: /^customer(as|asn|asid)?$/, provider: /^providers?$/ };
type Column = keyof typeof columnNames;
const columns = Object.keys(columnNames) as Column[];
const formHint = `nothing was changed; save it as CSV that begins with ${columns.join()}`;

const columnOf = (name: string): Column | undefined =>
  columns.find((column) => columnNames[column].test(name.toLowerCase().replaceAll(/[\W_]/g, '')));

export const formatAspaCsv = (aspas: readonly CaAspa[]): string =>
  stringify(
    sortAspas(aspas).flatMap(({ ca, customer, providers }) =>
      providers.map((provider) => ({ ca: markText(ca), customer, provider })),
    ),
    { header: true, columns },
  );

type Cells = Partial<Record<Column, string>>;

interface Table extends Pick<AspaFile, 'unit' | 'commentLines'> {
  /** If `cells` is a string, it says what is wrong with the row. */
  readonly rows: readonly { readonly line: number; readonly cells: Cells | string }[];
}

/**
 * @param onlyCa the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if it has another form, or lacks a column
 */
export function parseAspaFile(bytes: Uint8Array, onlyCa?: string): AspaFile {
  const text = decodeList(bytes);
  const { rows, ...table } = /^\s*[[{]/.test(text) ? readJson(text) : readCsv(text);
  if (rows.length > maxRows) throw tooManyRows('entries');
  const cas = new Map<string, number>();
  const noneLines = new Map<string, number>();
  const aspas = new Map<string, CaAspa & { line: number; providers: number[] }>();
  const wrong: AspaFile['wrong'][number][] = [];
  for (const { line, cells } of rows) {
    const row = typeof cells === 'string' ? cells : parseRow(cells, onlyCa);
    if (typeof row === 'string') wrong.push({ line, why: row });
    if (typeof row === 'string' || row.ca !== (onlyCa ?? row.ca)) continue;
    const { ca, customer, providers } = row;
    cas.getOrInsert(ca, line);
    if (customer === null) noneLines.set(ca, line);
    else
      aspas
        .getOrInsert(`${ca} ${customer}`, { ca, customer, providers: [], line })
        .providers.push(...providers);
  }
  if (rows.length > 0 && cas.size + wrong.length === 0)
    throw usageError(`the file has no row of CA ${onlyCa}`, 'nothing was changed; correct --ca');
  for (const aspa of aspas.values()) {
    const { ca, customer, line } = aspa;
    aspa.providers = [...new Set(aspa.providers)].toSorted((a, b) => a - b);
    if (aspa.providers.length > 1 && aspa.providers.includes(0))
      wrong.push({ line, why: `AS0 says that AS${customer} has no provider, but it has others` });
    if (noneLines.has(ca))
      wrong.push({ line, why: `${table.unit} ${noneLines.get(ca)} says that this CA has no ASPA` });
  }
  return { ...table, cas, aspas: [...aspas.values()], wrong };
}

/** @returns the row, with the customer null for "none"; or what is wrong */
function parseRow(cells: Cells, givenCa?: string) {
  const ca = cells.ca === undefined ? givenCa : typedWord(cells.ca).replace(/^'/, '');
  if (!ca) return 'it names no CA: add the column "ca", or give --ca';
  const { customer: customerText = '', provider = '' } = cells;
  // Splits at spaces and commas, but keeps "AS 64496" together.
  const words = provider.split(/(?<!AS)[\s,]+/i).filter(Boolean);
  if (/^none$/i.test(customerText) && words.length === 0)
    return { ca, customer: null, providers: [] };
  const notAsn = [customerText, ...words].find((word) => parseAsn(word) === null);
  if (notAsn !== undefined) return `${quoted(notAsn)} is not an ASN, such as 64496 or AS64496`;
  const [customer = 0, ...providers] = [customerText, ...words].map((word) =>
    Number(parseAsn(word)),
  );
  if (customer === 0) return 'AS0 cannot be a customer';
  if (providers.length === 0) return `it names no provider: write 0 if AS${customer} has none`;
  if (providers.includes(customer)) return `AS${customer} cannot be its own provider`;
  return { ca, customer, providers };
}

function readCsv(text: string): Table {
  if (text.trim() === '') return { unit: 'line', rows: [], commentLines: [] };
  const firstDelimiterOutsideComments = /^[^#\r\n,;\t|]+([,;\t|])/m;
  const delimiter = firstDelimiterOutsideComments.exec(text)?.[1] ?? ',';
  // "#N/A" is a spreadsheet's error. To skip its row would remove a provider.
  const isComment = (line: string): boolean => !/^#[A-Z/0]+[!?]?[,;\t|]/.test(line);
  const { records, commentLines } = readRecords(text, delimiter, isComment);
  const [header, ...others] = records;
  const order = header?.fields?.map(columnOf) ?? [];
  for (const column of columns) {
    const count = order.filter((each) => each === column).length;
    if (count > 1) throw usageError(`the file has the column "${column}" twice`, formHint);
    if (count === 0 && column !== 'ca')
      throw usageError(`the file has no column "${column}"`, formHint);
  }
  const cellsOf = (fields: readonly string[] | null): Cells | string => {
    if (fields === null) return 'a quote is misplaced: quote the whole field';
    if (fields[0]?.startsWith('#')) return `it begins with ${quoted(fields[0])}`;
    if (fields.slice(order.length).some(Boolean))
      return 'it has more fields than the header: give each provider its own row';
    return Object.fromEntries(
      order.flatMap((name, at) => (name ? [[name, fields[at] ?? '']] : [])),
    );
  };
  const rows = others.map(({ line, fields }) => ({ line, cells: cellsOf(fields) }));
  return { unit: 'line', rows, commentLines };
}

/** `aspas export` and validators print an object with `aspas`. `krillc` gives a bare list. */
function readJson(text: string): Table {
  const json = parseJson(text);
  if ('error' in json) throw usageError(`the file is JSON with an error: ${json.error}`, formHint);
  const list = isObject(json.value) ? json.value['aspas'] : json.value;
  if (!Array.isArray(list)) throw usageError('the file is JSON without a list "aspas"', formHint);
  const cellsOf = (entry: unknown): Cells | string =>
    isObject(entry)
      ? Object.fromEntries(
          Object.entries(entry).map(([name, value]) => [columnOf(name), String(value)]),
        )
      : 'it is no object with "customer" and "providers"';
  const rows = list.map((entry, at) => ({ line: at + 1, cells: cellsOf(entry) }));
  return { unit: 'entry', rows, commentLines: [] };
}
