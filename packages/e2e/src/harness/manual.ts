import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The text below a heading of the second level, or the whole page. */
export function sectionOf(page: string, heading?: string): string {
  const whole = readFileSync(join(import.meta.dirname, '../../../../docs', page), 'utf8');
  return heading ? (whole.split('\n## ').find((part) => part.startsWith(heading)) ?? '') : whole;
}

/**
 * The code blocks of one language on a page of the manual, so that tests run them as written.
 * @param heading only those of this section
 */
export function blocksOf(page: string, language: string, heading?: string): readonly string[] {
  const blocks = [...sectionOf(page, heading).matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  return blocks.filter(([, name]) => name === language).map(([, , code = '']) => code);
}
