// Applies `brickWriters` of allowed-imports.ts to one source file.
import { brickWriters } from './allowed-imports.ts';

const fsImport = /^import\s([^;']*?)from 'node:fs(?:\/promises)?'/gm;
/** A whole module hides which functions are used. */
const destructiveImport =
  /^\s*[\w*]+(?<!type)[\s,]|\b(?:rm|rmdir|unlink|rename|truncate|copyFile|cp|writeFile)(?:Sync)?\b|\bcreateWriteStream\b/;
const destructiveCall =
  /\[\s*'(?:rm|mv|dd|truncate)'|'-delete'|\.(?:remove|write)\([^,;]*\b(?:paths\.brick|brick)\b/;

/** One line if this file could change a brick's files, and may not. @param file its path from the root of the repository */
export function forbiddenWrites(file: string, source: string): readonly string[] {
  const isProduct = !/\.test\.ts$|\/testing\/|^packages\/(?:e2e|simulation|testkit)\//.test(file);
  const knowsBrick = file.startsWith('packages/storage/') || source.includes('paths.brick');
  const isWriter = Object.keys(brickWriters).some((path) => file.startsWith(`packages/${path}`));
  if (!isProduct || !knowsBrick || isWriter) return [];
  const importedNames = [...source.matchAll(fsImport)].map(([, names = '']) => names);
  return importedNames.some((names) => destructiveImport.test(names)) ||
    destructiveCall.test(source)
    ? [`${file} can overwrite or remove files of a brick: use storage/src/brick/rewrite`]
    : [];
}
