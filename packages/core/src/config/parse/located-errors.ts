import {
  type Document,
  isMap,
  isNode,
  isPair,
  isScalar,
  type Node,
  type Scalar,
  visit,
  type YAMLError,
} from 'yaml';
import { type UserError, usageError } from '../../base/user-error.ts';
import type { KeyPath, SettingError } from './schema-tree.ts';

export interface NamedText {
  readonly name: string;
  readonly text: string;
}

export interface LocatedError {
  /** The offset in the file, or the name of another source, such as a variable. */
  readonly where: number | string;
  readonly what: string;
}

/** The offset of the key or its value. If it is missing, that of the map that should hold it. */
export function offsetOf(document: Document.Parsed, { path, atKey }: SettingError): number | null {
  if (atKey) return keyOffset(document, path);
  for (let depth = path.length; depth >= 0; depth -= 1) {
    const node = document.getIn(path.slice(0, depth), true);
    if (isNode(node) && node.range) return node.range[0];
  }
  return null;
}

function keyOffset(document: Document.Parsed, path: KeyPath): number | null {
  const map = document.getIn(path.slice(0, -1), true);
  const keys = (isMap(map) ? map.items : []).map((pair) => pair.key).filter(isScalar);
  return keys.find((key) => textOf(key) === path.at(-1))?.range?.[0] ?? null;
}

/** The key as the document's value names it. A number or an empty key is allowed. */
const textOf = ({ value }: Scalar): string => (value === null ? '' : String(value));

const maxShown = 100;

/** The first faults, from the top of the file to its end. */
export function invalid(file: NamedText | null, faults: readonly LocatedError[]): UserError {
  const lines = faults
    .toSorted((a, b) => offsetIn(a) - offsetIn(b))
    .slice(0, maxShown)
    .map(
      ({ where, what }) =>
        `  ${typeof where === 'string' ? where : positionText(where, file)} ${what}`,
    );
  if (faults.length > maxShown) lines.push(`  and ${faults.length - maxShown} more`);
  return usageError(
    `${nameOf(file)} is not valid:\n${lines.join('\n')}`,
    'correct the lines above and run the command again; "krillmanager config schema" has all keys',
  );
}

export const nameOf = (file: NamedText | null): string => file?.name ?? 'the configuration';

/** Faults outside the file come first. */
const offsetIn = ({ where }: LocatedError): number => (typeof where === 'string' ? -1 : where);

/** File, line and column, both from 1. */
function positionText(offset: number, file: NamedText | null): string {
  const before = (file?.text ?? '').slice(0, offset).split('\n');
  return `${nameOf(file)}:${before.length}:${(before.at(-1)?.length ?? 0) + 1}`;
}

export interface SyntaxFault extends LocatedError {
  /** If true, the rest of the document can still be read and checked. */
  readonly readable: boolean;
  /** The path of a key that appears twice. Neither value is checked. */
  readonly path?: readonly string[];
}

/** Messages for operators, in place of the parser's messages for programmers. */
const operatorMessages: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'a second document begins here: put all keys into one',
  MULTILINE_IMPLICIT_KEY: 'no key, or no ": " after it',
  TAB_AS_INDENT: 'a tab begins the line: write spaces',
};

/** The rest of the document can be read despite this error. */
const isRecoverable = ({ name, code }: YAMLError): boolean =>
  name === 'YAMLWarning' || code === 'MULTIPLE_DOCS';

/** Faults in the YAML syntax, and YAML that a configuration may not contain. */
export function syntaxFaults(document: Document.Parsed): readonly SyntaxFault[] {
  const { errors, warnings } = document;
  const duplicateOffsets = errors
    .filter(({ code }) => code === 'DUPLICATE_KEY')
    .map(({ pos }) => pos[0]);
  const others = errors.filter(({ code }) => code !== 'DUPLICATE_KEY');
  // Later errors are mostly consequences of the first.
  const first = others.find((error) => !isRecoverable(error));
  const faults = [...others, ...warnings]
    .filter((error) => isRecoverable(error) || error === first)
    .map(
      (error): SyntaxFault => ({
        where: error.pos[0],
        what: operatorMessages[error.code] ?? error.message,
        readable: isRecoverable(error),
      }),
    );
  visit(document, {
    Alias: (_key, alias) => {
      if (alias.resolve(document) !== undefined) return;
      const what = 'there is no anchor for the alias';
      faults.push({ where: startOf(alias), what, readable: false });
    },
    Pair: (_key, { key }, ancestors) => {
      if (!isNode(key)) return;
      const where = startOf(key);
      if (!isScalar(key)) {
        faults.push({ where, what: 'a key is a word, not a list or a map', readable: false });
      } else if (duplicateOffsets.includes(where)) {
        const outer = ancestors.filter(isPair).map((pair) => pair.key);
        const path = [...outer, key].filter(isScalar).map(textOf);
        const what = `${path.join('.')}: appears twice`;
        faults.push({ where, what, readable: true, path });
      }
    },
  });
  return faults;
}

const startOf = ({ range }: Node): number => range?.[0] ?? 0;
