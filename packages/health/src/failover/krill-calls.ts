/**
 * Keeps API calls away from a Krill that will not answer them. If NGINX has not sent a request yet, it
 * tries the next Krill. Otherwise it tells the client that the outcome is unknown.
 *
 * - While Krill stops on this node, the agent refuses new connections, so that the open ones can finish.
 * - If Krill was killed here but still exists, the agent resets its sockets, which last as long as the volume hangs.
 * - If Krill is on a lost or shut-out node, the agent resets the connections to it, which TCP would keep.
 *
 * Invariant: a call to another node is reset only if Krill's port there accepts no connection. So a
 * dead agent beside a healthy Krill ends no call.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Actions,
  count,
  type Ip,
  messageOf,
  paths,
  supervisorReports,
} from '@krillmanager/core';
import { type KrillSockets, readReport } from '@krillmanager/host';
import { withoutOverlap } from '../without-overlap.ts';

export const krillCallsEveryMs = 1000;
/** A single attempt may fail by a lost packet. */
const missesOfLostNode = 3;

interface KrillCallsPorts {
  readonly sockets: KrillSockets;
  /** A `KrillPhase`, if the supervisor has written the file. */
  readonly readPhase: () => Promise<unknown>;
  /** The other nodes that send no heartbeats, or that this one shuts out. */
  readonly suspects: () => readonly Ip[];
  readonly record: Actions['record'];
  readonly warn: (line: string) => void;
}

export const phaseFile = join(paths.supervisor, supervisorReports.phase);

export const readKrillPhase = async (): Promise<unknown> =>
  existsSync(phaseFile) ? (await readReport(phaseFile))['phase'] : undefined;

/** @returns the function to call every `krillCallsEveryMs`. It never rejects */
export function krillCallsWatch({ sockets, readPhase, suspects, record, warn }: KrillCallsPorts) {
  let lastPhase: unknown;
  let misses = new Map<Ip, number>();

  const report = (calls: number, why: string): void => {
    if (calls > 0) record('krill-calls-end', `ended ${count(calls, 'call')} to Krill: ${why}`);
  };
  const followOwnKrill = async (): Promise<void> => {
    const [formerPhase, phase] = [lastPhase, await readPhase()];
    if (phase === formerPhase) return;
    lastPhase = phase;
    if (phase === 'stopping') await sockets.refuseNew();
    if (phase === 'killed') report(await sockets.resetOwn(), 'it was killed, and has not exited');
    if (formerPhase === 'stopping') await sockets.admitNew();
  };
  const followOtherNodes = async (): Promise<void> => {
    const countMisses = async (node: Ip) =>
      [node, (await sockets.isAccepting(node)) ? 0 : (misses.get(node) ?? 0) + 1] as const;
    misses = new Map(await Promise.all(suspects().map(countMisses)));
    for (const [node, times] of misses) {
      if (times === missesOfLostNode)
        report(await sockets.resetTo(node), `${node} is lost or shut out`);
    }
  };

  const onError = (error: unknown) => warn(`calls to Krill may fail or hang: ${messageOf(error)}`);
  // A dead node delays only its own check.
  const checks = [followOwnKrill, followOtherNodes].map((check) => withoutOverlap(check, onError));
  return () => Promise.all(checks.map((check) => check()));
}
