import {
  type Clock,
  count,
  dayMs,
  type Fault,
  type FaultCode,
  fault,
  type HostFiles,
  hourMs,
  type Ip,
  minuteMs,
  type NodeStatus,
  paths,
  rootOnly,
} from '@krillmanager/core';
import { recallJson } from '@krillmanager/host';
import { isFresh, watch } from '../node/periodic.ts';

/** What `krillmanager compare-copies` has found. */
export interface Comparison {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  readonly mended?: readonly { readonly node: Ip; readonly path: string }[];
  /** Files for which no majority was found, or that could not be replaced. */
  readonly differing?: readonly string[];
}

const file = `${paths.local}/compared.json`;

export const recordComparison = (local: HostFiles, comparison: Comparison): Promise<void> =>
  local.write(file, JSON.stringify(comparison), rootOnly);

/** A damaged copy may cause these. They do not have to wait for the next day. */
const symptoms: readonly FaultCode[] = [
  'volume-file-stale',
  'volume-unreadable',
  'volume-copies-missing',
  'nothing-new',
  'krill-not-publishing',
  'krill-ends',
  'data-damaged',
  'copies-differ',
];

interface ComparisonPorts {
  readonly local: HostFiles;
  readonly clock: Pick<Clock, 'now'>;
  /** Runs the command, which records its result. It fails while a copy is away. */
  readonly compareCopies: () => Promise<unknown>;
}

/** Lets one agent compare the copies of the volume once a day, and any agent if it has a symptom. */
export function comparisonKeeper({ local, clock, compareCopies }: ComparisonPorts) {
  let triedAtMs = Number.NEGATIVE_INFINITY;
  let illSinceMs: number | null = null;

  const isDue = ({ atMs }: Comparison, isChosen: boolean): boolean => {
    const nowMs = clock.now();
    // The longer a symptom lasts, the less often the copies are read for it.
    const restMs = Math.min(hourMs, Math.max(minuteMs / 2, (nowMs - (illSinceMs ?? nowMs)) / 2));
    if (isFresh(nowMs - triedAtMs, illSinceMs === null ? minuteMs : restMs)) return false;
    if (illSinceMs !== null) return nowMs - illSinceMs >= minuteMs / 4;
    return isChosen && !isFresh(nowMs - atMs, dayMs);
  };

  const look = async (isChosen: boolean): Promise<readonly Fault[]> => {
    const read = () => recallJson<Comparison>(local, file);
    const before = await read();
    // The copies of a new cluster are equal.
    if (before === null) await recordComparison(local, { atMs: clock.now() });
    else if (isDue(before, isChosen)) {
      triedAtMs = clock.now();
      await compareCopies();
    }
    const { atMs, mended = [], differing = [] } = (await read()) ?? { atMs: 0 };
    found.note = isFresh(clock.now() - atMs, dayMs) ? mendedText(mended) : null;
    return differing.length === 0 ? [] : [differs(differing)];
  };

  const found = Object.assign(
    watch(
      5000,
      clock.now,
      (isChosen: boolean): Promise<readonly Fault[]> => look(isChosen).catch(() => found.faults),
    ),
    {
      note: null as string | null,
      /** Takes the node's own status. */
      learn: (status: NodeStatus | null): void => {
        const isIll = status?.faults?.some(({ code }) => symptoms.some((each) => each === code));
        illSinceMs = isIll ? (illSinceMs ?? clock.now()) : null;
      },
    },
  );
  return found;
}

function mendedText(mended: NonNullable<Comparison['mended']>): string | null {
  if (mended.length === 0) return null;
  const nodes = [...new Set(mended.map(({ node }) => node))].join(', ');
  return `the other copies have replaced ${count(mended.length, 'file')} of the copy on ${nodes}: check the disk there`;
}

const differs = (differing: readonly string[]): Fault =>
  fault(
    'copies-differ',
    `the copies of the volume differ in ${count(differing.length, 'file')}, such as ${differing[0]}`,
    'make a backup on each node with a copy. Then see "krillmanager compare-copies"',
  );
