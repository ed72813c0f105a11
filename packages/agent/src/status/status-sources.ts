import type {
  BrickReport,
  Fault,
  HeldUpdate,
  Ip,
  KrillRefusal,
  NodeStatus,
  StorageHealth,
} from '@krillmanager/core';
import type { FailedAction, View } from '../reconcile/view.ts';
import type { Ageing } from './read-ageing.ts';
import type { ServedContent } from './served-content.ts';

export interface StatusSources {
  readonly release: string;
  readonly hostname: string;
  readonly view: View;
  readonly storage: StorageHealth;
  readonly copies?: readonly string[] | undefined;
  readonly brick?: BrickReport | null | undefined;
  readonly copyCount?: number | undefined;
  readonly swarmDrained?: readonly Ip[];
  readonly content: ServedContent;
  readonly rsync: NodeStatus['rsync'];
  /** When the agents renew an ACME certificate, milliseconds since the epoch. */
  readonly renewAtMs?: number | null;
  readonly krillAnswers: boolean;
  readonly held: HeldUpdate | null;
  /** Absent if nothing is served. */
  readonly ageing?: Ageing | undefined;
  readonly krillRefusal: KrillRefusal | null;
  readonly krillStart?: string | undefined;
  readonly doing: string;
  /** The current action fails or is refused. */
  readonly stuck?: boolean;
  readonly failure?: FailedAction | null;
  /** A majority of this node's listed peers is in another cluster, so this node serves outdated content. */
  readonly foreign?: boolean;
  /** What other parts of the agent have found. */
  readonly faults?: readonly Fault[];
  readonly notes?: readonly string[];
  readonly fields?: Partial<NodeStatus>;
}

/** What clients get on this node. */
export type Serving = Pick<StatusSources, 'content' | 'ageing' | 'krillAnswers'>;
