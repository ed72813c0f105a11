import { isObject, usageError } from '@krillmanager/core';
import {
  type Cells,
  columnOf,
  formHint,
  isNoneRow,
  maxRows,
  type Table,
  type TableFormat,
  tooManyRows,
} from './table.ts';

/**
 * Validators and `export` print an object with `roas` or `aspas`. Krill and RIPE NCC give a bare list.
 * @throws UserError (usage) if it is another kind of JSON
 */
export function readJsonTable(json: unknown, format: TableFormat): Table {
  const { listName, noneColumn } = format;
  const list = isObject(json) ? json[listName] : json;
  if (!Array.isArray(list)) {
    const isSlurm = isObject(json) && 'slurmVersion' in json;
    const form = isSlurm ? "SLURM, a validator's exceptions" : `JSON without a list "${listName}"`;
    throw usageError(`the file is ${form}`, formHint(format));
  }
  const emptyCas = isObject(json) && Array.isArray(json['emptyCas']) ? json['emptyCas'] : [];
  if (list.length + emptyCas.length > maxRows) throw tooManyRows('entries');
  const noneEntries = noneColumn ? emptyCas.map((ca) => ({ ca, [noneColumn]: 'none' })) : [];
  const entries = [...list, ...noneEntries].map((entry) => cellsOf(entry, format));
  const readable = entries.filter((cells) => typeof cells !== 'string');
  // Without a readable entry, no column is missing.
  const columns = format.columns.filter(
    (column) => readable.length === 0 || readable.some((cells) => column in cells),
  );
  const rows = entries.map((cells, at) => ({ line: at + 1, cells }));
  return { unit: 'entry', columns, rows, commentLines: [], json };
}

function cellsOf(entry: unknown, format: TableFormat): Cells | string {
  if (!isObject(entry)) return `it is no object with "${format.requiredColumns([]).join('", "')}"`;
  const cells: Cells = {};
  for (const [name, value] of Object.entries(entry)) {
    const column = columnOf(name, format);
    if (column === undefined) continue;
    if (column in cells) return `it has "${column}" twice`;
    const values = column === 'provider' && Array.isArray(value) ? value : [value ?? ''];
    if (values.some((each) => typeof each !== 'string' && typeof each !== 'number'))
      return `its "${column}" is neither a text nor a number`;
    cells[column] = values.join(', ');
  }
  const missing = format.requiredColumns([cells]).find((column) => !(column in cells));
  return missing === undefined || isNoneRow(cells, format) ? cells : `it has no "${missing}"`;
}
