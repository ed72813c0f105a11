import { isObject, usageError } from '@krillmanager/core';
import {
  type Cells,
  columnOf,
  columns,
  formHint,
  hasMaxLength,
  maxRows,
  type RoaTable,
  tooManyRows,
} from './roa-rows.ts';

/**
 * Validators and `roas export` print an object with `roas`. Krill and RIPE NCC give a bare list.
 * @throws UserError (usage) if it is another kind of JSON
 */
export function readJsonTable(value: unknown): RoaTable {
  const list = isObject(value) ? value['roas'] : value;
  if (!Array.isArray(list)) {
    const isSlurm = isObject(value) && 'slurmVersion' in value;
    const form = isSlurm ? "SLURM, a validator's exceptions" : 'JSON without a list "roas"';
    throw usageError(`the file is ${form}`, formHint);
  }
  if (list.length > maxRows) throw tooManyRows('entries');
  const entries = list.map(cellsOf);
  const readable = entries.filter((cells) => typeof cells !== 'string');
  // Without a readable entry, no column is missing.
  const presentColumns = columns.filter(
    (column) => readable.length === 0 || readable.some((cells) => column in cells),
  );
  const rows = entries.map((cells, at) => ({ line: at + 1, cells }));
  return { unit: 'entry', columns: presentColumns, rows, commentLines: [] };
}

function cellsOf(entry: unknown): Cells | string {
  if (!isObject(entry)) return 'it is no object with "asn", "prefix" and "max_length"';
  const cells: Cells = {};
  for (const [name, value] of Object.entries(entry)) {
    const column = columnOf(name);
    if (column === undefined) continue;
    if (column in cells) return `it has "${column}" twice`;
    if (value !== null && typeof value !== 'string' && typeof value !== 'number')
      return `its "${column}" is neither a text nor a number`;
    cells[column] = String(value ?? '');
  }
  return 'max_length' in cells || hasMaxLength(cells) ? cells : 'it has no "max_length"';
}
