// What `--all` remembers: the last result of each suite, and the commit that it had.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { changesSince, findCommit } from './git.ts';
import { whySelected } from './selects.ts';
import type { Suite } from './suites.ts';

export interface Proof {
  /** Null if the suite ran with uncommitted changes. */
  readonly commit: string | null;
  readonly hasPassed: boolean;
  readonly isFull: boolean;
  readonly minutes: number;
}

export type Proofs = Readonly<Record<string, Proof>>;

const file = 'dist/test-results/release.json';

export const readProofs = (): Proofs =>
  existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

export function remember(name: string, proof: Proof): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.part`, JSON.stringify({ ...readProofs(), [name]: proof }, null, 1));
  renameSync(`${file}.part`, file);
}

/** Why a release needs another run of a suite; null if the last one still holds. */
export function whyAgain(
  suite: Suite,
  table: readonly Suite[],
  proof: Proof | undefined,
  isFull: boolean,
): string | null {
  if (proof === undefined) return 'it has not run yet';
  if (!proof.hasPassed) return 'it failed';
  if (isFull && !proof.isFull) return 'it has not run with --full';
  if (proof.commit === null) return 'it ran with uncommitted changes';
  if (findCommit(proof.commit) === null) return 'its commit is gone';
  const paths = whySelected(suite, table, changesSince(proof.commit));
  return paths && `changed since ${proof.commit.slice(0, 8)}: ${paths}`;
}

/** In Markdown, for the notes of a release. */
export function releaseTable(table: readonly Suite[], proofs: Proofs): string {
  const rows = table.map((suite) => {
    const proof = proofs[suite.name];
    if (proof === undefined) return `| ${suite.name} | | not run | |`;
    const passed = proof.isFull ? 'passed with --full' : 'passed';
    const holds = whyAgain(suite, table, proof, false) === null;
    const result = !proof.hasPassed ? 'failed' : holds ? passed : 'outdated';
    const commit = proof.commit?.slice(0, 8) ?? 'uncommitted';
    return `| ${suite.name} | ${commit} | ${result} | ${proof.minutes.toFixed(1)} |`;
  });
  return ['| suite | commit | result | minutes |', '|---|---|---|---|', ...rows].join('\n');
}
