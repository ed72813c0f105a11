import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The code blocks of one language on a page of the manual, so that tests run them as written. */
export function blocksOf(page: string, language: string): readonly string[] {
  const text = readFileSync(join(import.meta.dirname, '../../../../docs', page), 'utf8');
  const blocks = [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  return blocks.filter(([, name]) => name === language).map(([, , code = '']) => code);
}
