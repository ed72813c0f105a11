import type { Wait } from '../barrier/barrier.ts';
import { PeerBarrier } from '../barrier/peer-barrier.ts';
import { SharedMarkers } from './shared-markers.ts';
import { VirtualTime } from './virtual-time.ts';

export const session = '6683bc19-26ec-41f4-9db4-d296686e8e08';
export const timeoutMs = 5000;
const log = { error() {}, warn() {}, info() {}, debug() {} };

/** Nodes with barriers that share a directory, in virtual time. */
export function barrierScene(lagMs = 20) {
  const time = new VirtualTime();
  const markers = new SharedMarkers(time, lagMs);
  const node = (name: string) => {
    const newName = () => `${name}-new`;
    const exchange = markers.exchange();
    const barrier = new PeerBarrier({ name, newName, timeoutMs, exchange, clock: time, log });
    const stop = new AbortController();
    /** The outcome and its time. Both are undefined while the node waits. */
    const stage = (serial: number, hasMoved: Wait['hasMoved'] = async () => false, at = 1000) => {
      const began = time.now();
      const outcome: { time?: number; error?: unknown; afterMs?: number } = {};
      const wait = { stop: stop.signal, hasMoved, earliest: () => 0 };
      barrier.staged({ session, serial, time: at }, wait).then(
        (agreed) => Object.assign(outcome, { time: agreed, afterMs: time.now() - began }),
        (error: unknown) => Object.assign(outcome, { error, afterMs: time.now() - began }),
      );
      return outcome;
    };
    return { name, exchange, barrier, stop, stage };
  };
  return { time, markers, node };
}
