/** The candidate that is most similar to a word; null if none is similar. */
export function nearest(word: string, candidates: readonly string[]): string | null {
  const rated = candidates.map((candidate) => ({
    candidate,
    editDistance: distance(letters(word), letters(candidate)),
  }));
  const [best] = rated.toSorted((a, b) => a.editDistance - b.editDistance);
  return best !== undefined && best.editDistance <= Math.max(1, Math.ceil(word.length / 3))
    ? best.candidate
    : null;
}

/** log_level, log-level and logLevel are the same word. */
const letters = (word: string): string => word.toLowerCase().replaceAll(/[-_.]/g, '');

/** Insertions, deletions, replacements and swapped neighbours (Damerau-Levenshtein). */
function distance(a: string, b: string): number {
  // `row[j]` is the distance between the letters of `a` so far and the first j of `b`. Swaps need `rowBefore`.
  let rowBefore: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 1; i <= a.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      next.push(
        Math.min(
          replaced,
          (row[j] ?? 0) + 1,
          (next[j - 1] ?? 0) + 1,
          swapped && i > 1 && j > 1 ? (rowBefore[j - 2] ?? 0) + 1 : replaced,
        ),
      );
    }
    rowBefore = row;
    row = next;
  }
  return row.at(-1) ?? 0;
}
