/*
 * Finds the modules whose code a file can reach, without running it.
 *
 * Imports alone would not do: through a package's index.ts, each file imports everything. So this
 * follows names from one top-level statement to the next. It relies on the formatter, which indents
 * all other statements. Any equal word counts as a use, so it errs towards too many modules.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** "MODULE#NAME". MODULE is a path, or the name of a foreign module. NAME is * for all of it. */
type Reference = string;

interface Module {
  /** By name. Statements without a name, such as hooks of tests, are under ''. */
  readonly uses: ReadonlyMap<string, readonly Reference[]>;
  /** The modules of `export * from`. */
  readonly reexports: readonly string[];
}

/** @returns a function from a file to the modules that it reaches, the nearest first */
export function useFinder(root: string): (file: string) => Generator<string> {
  const modules = new Map<string, Module>();
  const load = (file: string): Module => {
    const module = modules.get(file) ?? readModule(root, file);
    modules.set(file, module);
    return module;
  };
  const hasName = (file: string, name: string): boolean =>
    load(file).uses.has(name) || load(file).reexports.some((other) => hasName(other, name));
  const usesOf = (file: string, name: string): readonly Reference[] => {
    const { uses, reexports } = load(file);
    if (name === '*') return [...uses.values(), reexports.map((other) => `${other}#*`)].flat();
    const sources = reexports.filter((other) => hasName(other, name));
    return [
      uses.get(name) ?? [],
      uses.get('') ?? [],
      sources.map((other) => `${other}#${name}`),
    ].flat();
  };
  return function* (first) {
    const references = new Set([`${first}#*`]);
    for (const reference of references) {
      const [file = '', name = ''] = reference.split('#');
      yield file;
      for (const next of usesOf(file, name)) references.add(next);
    }
  };
}

const typeOnly = /^(import |export )?(type|interface) /;
const importOrExport = /^(?:import|export) (?:([^;'=]*) from )?'([^']+)'/;
const declaration = /^(?:export )?(?:async |abstract )?(?:const|let|class|function\*?) (\w+)/;

function readModule(root: string, file: string): Module {
  const uses = new Map<string, readonly Reference[]>();
  const reexports: string[] = [];
  const code = new Map<string, string>();
  for (const statement of readStatements(join(root, file))) {
    const [, clause, specifier] = importOrExport.exec(statement) ?? [];
    if (specifier === undefined || clause === undefined) {
      const [, name = ''] = declaration.exec(statement) ?? [];
      code.set(name, `${code.get(name) ?? ''}${statement}`);
    } else if (clause === '*') reexports.push(resolveModule(file, specifier));
    else
      for (const [alias, name] of namesIn(clause))
        uses.set(alias, [`${resolveModule(file, specifier)}#${name}`]);
  }
  for (const [name, text] of code) {
    const words = [...new Set(text.match(/\w+/g))].filter(
      (word) => code.has(word) || uses.has(word),
    );
    const wholeModules = text.match(/(?<=\bimport[( ]\s*')[^']+/g) ?? [];
    uses.set(name, [
      ...words.map((word) => `${file}#${word}`),
      ...wholeModules.map((specifier) => `${resolveModule(file, specifier)}#*`),
    ]);
  }
  return { uses, reexports };
}

const readStatements = (path: string): readonly string[] =>
  (path.endsWith('.ts') && existsSync(path) ? readFileSync(path, 'utf8') : '')
    .replaceAll(/^ *(\/\/|\/\*|\*( |\/|$)).*/gm, '')
    .split(/(?<=[;}]\n+|^\n+)(?=\w)/)
    .filter((statement) => !typeOnly.test(statement));

/** `{ a, b as c }` has [a, a] and [c, b]. Any other form takes the whole module. */
const namesIn = (clause: string): readonly (readonly [alias: string, name: string])[] =>
  [...clause.replaceAll(/\btype \w+/g, '').matchAll(/([\w*]+)(?: as (\w+))?/g)].map(
    ([, name = '', alias = name]) => [alias, clause.startsWith('{') ? name : '*'],
  );

function resolveModule(importer: string, specifier: string): string {
  if (specifier.startsWith('.')) return join(dirname(importer), specifier);
  const [, name, path = 'index'] = /^@krillmanager\/([^/]+)(?:\/(.+))?$/.exec(specifier) ?? [];
  return name === undefined ? specifier : `packages/${name}/src/${path}.ts`;
}
