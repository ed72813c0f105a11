import { createHash } from 'node:crypto';

export type Random = ReturnType<typeof seeded>;

/** The same seed gives the same numbers. */
export function seeded(seed: string) {
  let drawn = 0;
  const next = (): number =>
    createHash('sha256').update(`${seed} ${drawn++}`).digest().readUInt32BE() / 2 ** 32;
  const between = (least: number, most: number): number =>
    least + Math.floor(next() * (most - least + 1));
  return {
    between,
    happens: (chance: number): boolean => next() < chance,
    pick: <T>(among: readonly T[]): T => among[between(0, among.length - 1)] as T,
    shuffle: <T>(all: readonly T[]): readonly T[] =>
      all
        .map((each) => ({ each, place: next() }))
        .toSorted((a, b) => a.place - b.place)
        .map(({ each }) => each),
  };
}
