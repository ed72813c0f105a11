/** What files of ROAs and of ASPAs share: each row belongs to a CA, and the file is the whole truth about its CAs. */
import { count, exitCodes, NodeErrors, UserError, usageError } from '@krillmanager/core';
import { csvOf, markText } from './spreadsheet-text.ts';
import { isNoneRow, quoted, type Table, type TableFormat, wordIn } from './table.ts';

export interface WrongRow {
  readonly line: number;
  readonly why: string;
}

export interface CaFile<Payload> extends Pick<Table, 'unit' | 'commentLines'> {
  /** The first line of each CA, also of one that has only a row with "none". */
  readonly cas: ReadonlyMap<string, number>;
  readonly rows: readonly (Payload & { readonly line: number })[];
  readonly wrong: readonly WrongRow[];
  /** The lines of each CA that --ca leaves out. */
  readonly skipped: ReadonlyMap<string, readonly number[]>;
}

/**
 * @param onlyCa the CA of all rows. If the file names CAs, only the rows of this one count
 * @throws UserError (usage) if nothing names a CA
 */
export function parseCaRows<Values extends object>(
  table: Table,
  format: TableFormat<Values>,
  onlyCa: string | undefined,
): CaFile<Values & { readonly ca: string }> {
  const namesCas = table.columns.includes('ca');
  if (!namesCas && onlyCa === undefined)
    throw usageError('the file has no column "ca"', 'nothing was changed; name the CA with --ca');
  const cas = new Map<string, number>();
  const skipped = new Map<string, number[]>();
  const rows: (Values & { ca: string; line: number })[] = [];
  const wrong: WrongRow[] = [];
  for (const { line, cells } of table.rows) {
    if (typeof cells === 'string') {
      wrong.push({ line, why: cells });
      continue;
    }
    const ca = namesCas ? wordIn(cells.ca) : (onlyCa ?? '');
    const values = whyNoCa(ca) ?? (isNoneRow(cells, format) ? null : format.parseValues(cells));
    if (typeof values === 'string') wrong.push({ line, why: values });
    else if (ca !== (onlyCa ?? ca)) skipped.getOrInsert(ca, []).push(line);
    else {
      cas.getOrInsert(ca, line);
      if (values !== null) rows.push({ ca, ...values, line });
    }
  }
  return { unit: table.unit, commentLines: table.commentLines, cas, rows, wrong, skipped };
}

function whyNoCa(ca: string): string | undefined {
  if (ca === '') return 'it names no CA';
  if (!ca.startsWith('#')) return undefined;
  return `${quoted(ca)} is not the name of a CA; a comment begins with "# "`;
}

/** @param emptyCas each gets a row with "none", in the order of the CAs */
export function formatCaCsv(
  { columns, noneColumn = 'comment' }: TableFormat,
  records: readonly { readonly ca: string }[],
  emptyCas: readonly string[],
): string {
  const allRecords = [...records, ...emptyCas.map((ca) => ({ ca, [noneColumn]: 'none' }))];
  return csvOf(
    columns,
    allRecords
      .sort((a, b) => Number(a.ca > b.ca) - Number(a.ca < b.ca))
      .map((record) => ({ ...record, ca: markText(record.ca) })),
  );
}

const maxFindings = 100;

export function wrongRows(unit: string, wrong: readonly WrongRow[]): NodeErrors {
  const rows =
    wrong.length > maxFindings
      ? `these rows and ${count(wrong.length - maxFindings, 'other')}`
      : 'these rows';
  return new NodeErrors(
    `nothing was changed; correct ${rows}, and run the command again`,
    wrong
      .toSorted((a, b) => a.line - b.line)
      .slice(0, maxFindings)
      .map(
        ({ line, why }) => new UserError(`${unit} ${line}: ${why}`, { exitCode: exitCodes.usage }),
      ),
  );
}
