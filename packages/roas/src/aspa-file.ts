// The file of ASPAs. All rows of one customer AS make up its ASPA, so a provider is one line in git.
import { type CaAspa, customerKey, sortAspas } from './aspa.ts';
import { type CaFile, formatCaCsv, parseCaRows } from './ca-file.ts';
import { readTable } from './read-table.ts';
import { type Cells, notAnAsn, parseAsn, quoted, type TableFormat, wordIn } from './table.ts';

/** Each row has only the providers of its line. */
export type AspaFile = CaFile<CaAspa>;

const aspaFormat: TableFormat<Omit<CaAspa, 'ca'>> = {
  listName: 'aspas',
  columns: ['ca', 'customer', 'provider'],
  noneColumn: 'customer',
  requiredColumns: () => ['customer', 'provider'],
  looksLikeRow: (fields) => fields.filter((field) => /^(AS ?)?\d+\b/i.test(field)).length >= 2,
  parseValues: parseAspa,
};

/**
 * @param onlyCa the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if it has another form, or lacks a column
 */
export function parseAspaFile(bytes: Uint8Array, onlyCa?: string): AspaFile {
  const file = parseCaRows(readTable(bytes, aspaFormat), aspaFormat, onlyCa);
  const withProviders = new Set(
    file.rows.filter((row) => row.providers.some(Boolean)).map(customerKey),
  );
  const contradictions = file.rows
    .filter((row) => row.providers.includes(0) && withProviders.has(customerKey(row)))
    .map(({ line, customer }) => ({
      line,
      why: `AS0 says that AS${customer} has no provider, but it has others`,
    }));
  return { ...file, wrong: [...file.wrong, ...contradictions] };
}

export const formatAspaCsv = (aspas: readonly CaAspa[], emptyCas: readonly string[] = []): string =>
  formatCaCsv(
    aspaFormat,
    sortAspas(aspas).flatMap(({ ca, customer, providers }) =>
      providers.map((provider) => ({ ca, customer, provider })),
    ),
    emptyCas,
  );

/** A spreadsheet may write 64501 as "64,501" or "64 501". Among other providers, only the comma is in doubt. */
const thousands = /\b(?:AS)?\d{1,3},\d{3}\b|^\d{1,3}( \d{3})+$/i;

/** @returns the ASPA, or what is wrong */
function parseAspa(cells: Cells): Omit<CaAspa, 'ca'> | string {
  const customer = parseAsn(cells.customer);
  if (customer === null) return notAnAsn(cells.customer);
  const providerText = wordIn(cells.provider);
  if (thousands.test(providerText))
    return `${quoted(providerText)} may be one provider or several: write a number without separators, and give each provider its own row`;
  // Splits at spaces and commas, but keeps "AS 64496" together.
  const words = providerText.split(/(?<!AS)[\s,]+/i).filter(Boolean);
  const wrongWord = words.find((word) => parseAsn(word) === null);
  if (wrongWord !== undefined) return notAnAsn(wrongWord);
  const providers = words.map((word) => Number(parseAsn(word)));
  if (customer === 0) return 'AS0 cannot be a customer';
  if (providers.length === 0) return `it names no provider: write 0 if AS${customer} has none`;
  if (providers.includes(customer)) return `AS${customer} cannot be its own provider`;
  return { customer, providers };
}

/** Parses "AS64496" or 64496. NaN for anything else, so no text of the file reaches a command that we print. */
const asNumber = (value: unknown): number => Number(/^(?:AS)?(\d{1,10})$/i.exec(`${value}`)?.[1]);

/** The ASPAs in a validator's JSON of ROAs. Routinator writes `customer` and "AS64496", rpki-client `customer_asid` and 64496. */
export function readAspas(json: unknown): readonly Omit<CaAspa, 'ca'>[] {
  const { aspas } = Object(json);
  return (Array.isArray(aspas) ? aspas : []).flatMap((entry) => {
    const { customer, customer_asid, providers } = Object(entry);
    if (!Array.isArray(providers)) return [];
    const aspa = {
      customer: asNumber(customer ?? customer_asid),
      providers: providers.map(asNumber),
    };
    return [aspa.customer, ...aspa.providers].some(Number.isNaN) ? [] : [aspa];
  });
}
