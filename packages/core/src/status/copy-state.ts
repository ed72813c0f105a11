import type { Ip } from '../base/ip.ts';
import type { NodeStatus, StorageHealth } from './node-status.ts';

/**
 * The state of a node's GlusterFS brick, its copy of the volume. Each brick reports in `aheadOf` the nodes whose
 * bricks lack changes that it has.
 * - `good`: it has every change that the volume has accepted.
 * - `behind`: it was complete, and lacks later changes.
 * - `incomplete`: it was never filled to the end, or it is barred. Nothing may be read from it.
 * - `unknown`: its node does not answer, or too few others do.
 */
export type ReplicaState = 'good' | 'behind' | 'incomplete' | 'unknown';

/** Whether the cluster keeps this node's brick offline. Any node's report counts, as the barred one may not know. */
export const hasBarredBrick = (node: Ip, answers: ReadonlyMap<Ip, NodeStatus>): boolean =>
  [...answers.values()].some(({ faults }) =>
    faults.some(({ code, about }) => code === 'brick-barred' && about?.includes(node)),
  );

/** The state of a node's copy, by the answers of all nodes; null if it has none. */
export function replicaState(node: Ip, answers: ReadonlyMap<Ip, NodeStatus>): ReplicaState | null {
  if (hasBarredBrick(node, answers)) return 'incomplete';
  const { brick, storage, copyCount = 3 } = answers.get(node) ?? {};
  // Undefined: the node or its disk does not answer. Null: it has no brick, which is normal for a mere `client`.
  if (brick === undefined) return storage === 'client' ? null : 'unknown';
  if (brick === null) return storage === 'client' || storage === 'absent' ? null : 'incomplete';
  if (!brick.complete) return 'incomplete';
  const others = [...answers].flatMap(([ip, other]) => {
    const aheadOf = ip === node || hasBarredBrick(ip, answers) ? null : other.brick?.aheadOf;
    return aheadOf ? [aheadOf] : [];
  });
  if (others.some((aheadOf) => aheadOf.includes(node))) return 'behind';
  // A change needs a majority. So if this brick has missed it, any half of the others has a record.
  return others.length >= Math.floor(copyCount / 2) ? 'good' : 'unknown';
}

/** Whether a running brick is `behind` only by the last few writes. For display. */
export const isSyncing = (node: Ip, answers: ReadonlyMap<Ip, NodeStatus>): boolean =>
  replicaState(node, answers) === 'behind' &&
  ['ok', 'healing'].includes(answers.get(node)?.storage ?? '') &&
  [...answers.values()].every(
    ({ brick }) =>
      !brick || (brick.aheadOf && (brick.isLeadBrief || !brick.aheadOf.includes(node))),
  );

/** The state of a node's own brick. Its `storage` is `healing` on the sources of a heal, too. */
export const brickHealth = (node: {
  readonly storage: StorageHealth;
  readonly copy: ReplicaState | null;
}): StorageHealth => (node.storage === 'healing' && node.copy === 'good' ? 'ok' : node.storage);

/** Every node with a brick has this note, whichever brick heals. */
export const healingNote = 'a brick is healing';

const isHealingNote = (note: string): boolean => note.startsWith(healingNote);

interface NodeWithNotes {
  readonly ip: Ip;
  readonly copy: ReplicaState | null;
  readonly notes: readonly string[];
}

/**
 * Each note once, with the nodes that have it. A heal is one note, with the nodes whose bricks lack
 * changes. Each agent has counted the files at another moment, so the first one's figures are shown.
 */
export function foldNotes(nodes: readonly NodeWithNotes[]) {
  const notes = nodes.flatMap((node) => node.notes);
  const texts = notes.filter((note) => !isHealingNote(note) || note === notes.find(isHealingNote));
  return [...new Set(texts)].map((text) => {
    const isConcerned = ({ copy, notes: ownNotes }: NodeWithNotes): boolean =>
      isHealingNote(text) ? copy === 'behind' || copy === 'incomplete' : ownNotes.includes(text);
    return { where: nodes.flatMap((node) => (isConcerned(node) ? node.ip : [])).join(', '), text };
  });
}
