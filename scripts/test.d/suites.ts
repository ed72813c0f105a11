import { globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

/** suites.yaml explains each field. */
const row = z.strictObject({
  needs: z.array(
    z.enum([
      'root',
      'krill',
      'unpatched',
      'hosts',
      'vm',
      'optimised',
      'routinator',
      'pebble',
      'syft',
      'browser',
      'clone',
    ]),
  ),
  releases: z.array(z.string()).default([]),
  minutes: z.number().nonnegative(),
  replacesCluster: z.boolean().default(false),
  proves: z.string(),
  longFiles: z
    .array(z.string())
    .default([])
    .transform((names) => names.flatMap(expandBraces).map((name) => `${name}.test.ts`)),
  paths: z
    .array(z.string())
    .default([])
    .transform((paths) => paths.flatMap(expandBraces)),
});

export interface Suite extends Readonly<z.output<typeof row>> {
  readonly name: string;
  /** Null for `unit` and `manual`, which have many. */
  readonly file: string | null;
}

export type Need = Suite['needs'][number];

/** "a/{b,c}" is "a/b" and "a/c". */
function expandBraces(text: string): string[] {
  const [, before, inside, after] = /^(.*?)\{(.*?)\}(.*)$/.exec(text) ?? [];
  return inside?.split(',').flatMap((part) => expandBraces(`${before}${part}${after}`)) ?? [text];
}

/** The files of the suites with hosts or a real Krill, by the suite's name. */
export const labFiles = (): ReadonlyMap<string, string> =>
  new Map(
    globSync('packages/*/src/**/*.lab.test.ts').map((file) => [
      basename(file).replace(/\..*/, ''),
      file,
    ]),
  );

export function readSuites(): readonly Suite[] {
  const text = readFileSync(new URL('suites.yaml', import.meta.url), 'utf8');
  const files = labFiles();
  return Object.entries(z.record(z.string(), row).parse(parse(text))).map(([name, fields]) => ({
    ...fields,
    name,
    file: files.get(name) ?? null,
  }));
}

/** `scripts/test` without options runs these. */
export const isInReadme = ({ name }: Suite): boolean => name === 'unit' || name === 'cluster';

/** The name "lab" leaves these out, and Jest finds them only with KRILLMANAGER_ALL=1. */
export const needsAll = ({ file }: Suite): boolean => file?.includes('.full.') === true;

export const anyNeeds = (suites: readonly Suite[], need: Need): boolean =>
  suites.some(({ needs }) => needs.includes(need));

export const unitFiles = (): readonly string[] =>
  globSync(['packages/*/src/**/*.test.ts', 'scripts/**/*.test.ts']).filter(
    (file) => !file.endsWith('.lab.test.ts'),
  );

/** The files of the suite `manual`: the unit tests that name the manual's folder or a page. */
export const manualFiles = (): readonly string[] =>
  unitFiles().filter((file) => /\bdocs\b|\.md\b/.test(readFileSync(file, 'utf8')));

/** The README's command runs every fourth of the long files. @returns the others */
export const outsideSample = ({ longFiles }: Suite, seed: number): readonly string[] =>
  longFiles.filter((_, index) => (index + seed) % 4 !== 0);
