import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The code blocks of one language on a page of the manual, so that tests run them as written.
 * @param heading only those of this section
 */
export function blocksOf(page: string, language: string, heading?: string): readonly string[] {
  const whole = readFileSync(join(import.meta.dirname, '../../../../docs', page), 'utf8');
  const text = heading
    ? (whole.split('\n## ').find((part) => part.startsWith(heading)) ?? '')
    : whole;
  const blocks = [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  return blocks.filter(([, name]) => name === language).map(([, , code = '']) => code);
}
