import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Clock,
  describeFault,
  type Fault,
  type NodeStatus,
  withPlainErrors,
} from '@krillmanager/core';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';
import { isDrained } from '@krillmanager/tasks';
import type { View } from '../reconcile/view.ts';
import { drainedNote } from '../status/node-status.ts';
import { isReady } from '../status/readiness.ts';
import type { ServingWatch } from '../status/serving-watch.ts';
import type { Serving } from '../status/status-sources.ts';
import type { Answer, Routes } from './serve.ts';

const stoppedNote = 'the cluster is stopped: "krillmanager start" starts it';

/** The maximum age of an observation for a load balancer. Commands get a current status. */
const sharedForMs = 1000;
/** A full status queries Docker and the volume. For a ready node, an older list of problems will do. */
const problemsForMs = 10_000;
/** Balancers often wait for one second only. */
const answerTimeoutMs = 500;

export interface ReadyPorts {
  /** Null before the agent's first observation of its node. */
  readonly view: () => View | null;
  readonly serving: ServingWatch;
  /** True if a majority of this node's listed peers belongs to another cluster. */
  readonly isForeign: () => boolean;
  /** True if peers report this node as drained. A node cut off from the volume cannot read that itself. */
  readonly isDrainedByPeers?: () => boolean;
  readonly isDiskStalled?: () => boolean;
  readonly isCutOff?: () => boolean;
  /** The full status. It may wait for Docker and the volume, so it supplies only the problem texts, not the verdict. */
  readonly status: () => Promise<Pick<NodeStatus, 'problems'> | null>;
  /** The faults in the last status. */
  readonly faults: () => readonly Fault[];
  readonly doing: () => string;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * `/ready`, the load balancers' check: whether clients get answers here. If NGINX or rsyncd answer late, their previous
 * answers count. `/ready?preferred` also fails if this node has stepped aside (refuses clients because its content is
 * stale), has a stalled disk, or is cut off from the other nodes.
 */
export function readyRoute(ports: ReadyPorts): Pick<Routes, '/ready'> {
  const { view, serving, isForeign, faults, doing, clock } = ports;
  const poll = async () => {
    const nodeView = view();
    return nodeView && serving.poll(nodeView);
  };
  const recentSample = sharedAnswer(poll, clock, sharedForMs);
  const recentStatus = sharedAnswer(ports.status, clock, sharedForMs);
  const olderStatus = sharedAnswer(recentStatus, clock, problemsForMs);

  const checkReadiness = async (mustBePreferred: boolean): Promise<Answer> => {
    const nodeView = view();
    if (nodeView === null) return answer(false, [doing()]);
    const timeout = sleep(answerTimeoutMs, null, { ref: false });
    const sample = (await Promise.race([recentSample(), timeout])) ?? serving.last();
    const isReadyNow = (): boolean =>
      sample !== null && isReady({ ...sample, foreign: isForeign(), faults: faults() });
    // The task "history" reports a status that keeps failing.
    const statusRequest = (isReadyNow() ? olderStatus() : recentStatus()).catch(() => null);
    const status = await Promise.race([statusRequest, timeout]);
    const ready = isReadyNow();
    const problems = status?.problems ?? [...reasons(sample), ...faults().map(describeFault)];
    const drainNotes = isDrained(nodeView) || ports.isDrainedByPeers?.() ? [drainedNote] : [];
    const messages = nodeView.localState.settings?.stopped
      ? [stoppedNote]
      : [...drainNotes, ...problems];
    const flags = {
      ...(faults().some(({ code }) => code === 'node-aside') && { aside: true }),
      ...(ports.isDiskStalled?.() && { diskStalled: true }),
      ...(ports.isCutOff?.() && { cutOff: true }),
    };
    const readiness = answer(ready && drainNotes.length === 0, messages, flags);
    const isOutranked = mustBePreferred && Object.keys(flags).length > 0;
    return isOutranked ? { ...readiness, status: 503 } : readiness;
  };
  return { '/ready': (query) => checkReadiness(query.has('preferred')) };
}

const reasons = (sample: Serving | null): readonly string[] =>
  sample === null
    ? ['NGINX and rsyncd have not answered yet']
    : [
        sample.content.httpProblem,
        sample.content.rsyncProblem,
        sample.ageing?.expired?.what,
      ].filter((reason) => reason != null);

/** @param flags the node's handicaps, by which templates/service-address moves a floating address to another node */
const answer = (ready: boolean, problems: readonly string[], flags = {}): Answer => ({
  status: ready ? 200 : 503,
  body: { ready, ...flags, problems: problems.map(withPlainErrors).map(shortIds) },
  publicBody: { ready },
});

/** Load balancers log these texts, and the cluster's full id gives access from any address. */
const shortIds = (text: string): string =>
  text.replaceAll(/\b([\da-f]{8})-[\da-f]{4}-[\da-f-]{22}\b/g, '$1…');
