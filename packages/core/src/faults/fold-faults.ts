import type { Ip } from '../base/ip.ts';
import type { Fault } from './fault.ts';
import { rowOf } from './fault-codes.ts';

/** A fault, and the node that has it. Null: the whole cluster has it. */
export interface FaultAt extends Fault {
  readonly node: Ip | null;
}

/** One cause, as `status` shows it. */
export interface ClusterFault extends Fault {
  /** Null if it is a fault of the whole cluster, or if several nodes have it. */
  readonly node: Ip | null;
  /** All nodes that have it. Empty if it only shows in the whole cluster. */
  readonly nodes: readonly Ip[];
  /** Its runbook, below the directory of the release. */
  readonly manual: string;
}

/** Drops each fault that another one explains, and merges equal faults of several nodes. The order stays. */
export function foldFaults(found: readonly FaultAt[]): readonly ClusterFault[] {
  const causes = found.filter((effect) => !found.some((cause) => explains(cause, effect)));
  return [...Map.groupBy(causes, keyOf).values()].map((same) => {
    const { code, what, todo, about } = same[0] as FaultAt;
    const { manual, ofCluster } = rowOf(code);
    const nodes = about ?? [...new Set(same.flatMap(({ node }) => node ?? []))];
    const node = ofCluster || nodes.length > 1 ? null : (nodes[0] ?? null);
    return { code, node, nodes, what, todo, manual: `docs/${manual}` };
  });
}

function explains(cause: FaultAt, effect: FaultAt): boolean {
  const { explains: effects = [], explainsThere = [], ofCluster = false } = rowOf(cause.code);
  const isThere = cause.about?.some((ip) => ip === effect.node) === true;
  if (isThere && explainsThere.includes(effect.code)) return true;
  const isEverywhere = ofCluster || cause.node === null || effect.node === null;
  return effects.includes(effect.code) && (isEverywhere || cause.node === effect.node);
}

/** Faults with equal keys are merged. Timestamps are removed, because nodes notice one cause at different moments. */
const keyOf = ({ code, what, about = [] }: Fault): string =>
  rowOf(code).ofCluster
    ? [code, ...about].join()
    : `${code} ${what.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, '')}`;
