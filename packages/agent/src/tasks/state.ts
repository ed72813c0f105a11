import type { AssessedPublisher, Fault, Installation, ServerPair } from '@krillmanager/core';
import { fault } from '@krillmanager/core';
import { type HealthState, newHealthState } from '@krillmanager/health/state';
import type { DiskRoom } from '@krillmanager/host';
import { seeLog, type Writes } from '@krillmanager/tasks';
import type { FailedObservation, Tick } from '../reconcile/loop.ts';
import type { ImageReload } from '../reconcile/view.ts';
import type { History } from '../status/history.ts';

/** All that the agent keeps between two observations. `tasks/src/state.ts` has the rules. */
export interface AgentState extends HealthState {
  /** The last successful observation, and the action that followed. */
  tick: Tick | null;
  /** Why the last observation failed; null if it succeeded. */
  observationFault: Fault | null;
  /** What the loop does or waits for, as a sentence. */
  doing: string;
  isKrillPortTaken: boolean;
  /** Null if they are not known. */
  publishers: readonly AssessedPublisher[] | null;
  disks: readonly DiskRoom[];
  installation: Installation | null;
  history: History | null;
  /** NGINX's certificate and key from another node; null while this one reads the volume. */
  peerCertificate: ServerPair | null;
  /** How often Krill's image has failed the trial before a drain. Each time, the task "images" checks it. */
  failedImageTrials: number;
  isKrillImageDamaged: boolean;
  /** The last reload that the task "images" has requested. It is due until the loop has tried it. */
  requestedImageReload: ImageReload | null;
  triedImageReload: ImageReload | null;
}

export const newAgentState = (): AgentState => ({
  ...newHealthState(),
  tick: null,
  observationFault: null,
  doing: 'starting',
  isKrillPortTaken: false,
  publishers: null,
  disks: [],
  installation: null,
  history: null,
  peerCertificate: null,
  failedImageTrials: 0,
  isKrillImageDamaged: false,
  requestedImageReload: null,
  triedImageReload: null,
});

export const dueImageReload = (state: Readonly<AgentState>): ImageReload | null =>
  state.requestedImageReload === state.triedImageReload ? null : state.requestedImageReload;

type LoopWrites = Writes<AgentState, 'tick' | 'observationFault' | 'doing' | 'triedImageReload'>;

/** The loop's ports to the state. */
export const loopState = (state: Readonly<AgentState> & LoopWrites['state']) => ({
  lag: () => state.peerVerdict.lag,
  peerCertificate: () => state.peerCertificate,
  imageReload: () => dueImageReload(state),
  clearImageReload: (): void => {
    state.triedImageReload = state.requestedImageReload;
  },
});

export function recordTick(
  state: LoopWrites['state'],
  result: Tick | FailedObservation,
  doing: string,
): void {
  state.doing = doing;
  state.observationFault =
    result.view === null ? (result.recordFault ?? fault('look-fails', doing, seeLog)) : null;
  if (result.view !== null) state.tick = result;
}
