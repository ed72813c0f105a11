/**
 * The steps that update the serving stack: the NGINX, rsyncd and krillsync containers of each node.
 * A specification describes them, and `hash` identifies it. A step assigns it to a node by writing
 * it to the shared volume. The node's agent applies it, and reports the hash in its status.
 */

import {
  accessOf,
  type Ip,
  isShutOut,
  type NodeStatus,
  onVolume,
  rootOnly,
  type ServingName,
  statusOfAll,
  timeoutsMs,
  until,
} from '@krillmanager/core';
import type { Handlers, StepContext } from './handler.ts';

/** Every kind assigns. `roll` and `await` then wait until the node has applied it. */
export type ServingStep = Readonly<
  /** For nodes without an assignment: all at once, early in the plan. `await` follows later. */
  | { kind: 'serving.assign'; nodes: readonly Ip[]; hash: string }
  /** For unavailable nodes, which apply it when they are back. Only a later plan may wait. */
  | { kind: 'serving.leaveWord'; nodes: readonly Ip[]; hash: string }
  /** Replaces a different assignment. One node at a time, because it may interrupt the service. */
  | ({ kind: 'serving.roll' } & ServingTarget & RollReason)
  /** For a node that has this assignment already, or none. Several such steps run at once. */
  | ({ kind: 'serving.await' } & ServingTarget)
>;

interface ServingTarget {
  readonly node: Ip;
  readonly hash: string;
  /** The specification has no containers, because the operator has stopped the services. */
  readonly stopped?: true;
}

/** Only for the description. Without either, the settings or the release have changed. */
export interface RollReason {
  readonly isStart?: true;
  readonly restarted?: readonly ServingName[];
}

export const servingHandlers: Handlers<ServingStep> = {
  'serving.assign': {
    describe: ({ nodes }) => `start the serving containers on ${nodes.join(', ')}`,
    apply: assignAll,
  },
  'serving.leaveWord': {
    describe: ({ nodes }) =>
      `queue the change for ${nodes.join(', ')}: unavailable now, so it applies after recovery`,
    apply: assignAll,
  },
  'serving.roll': { describe: describeRoll, apply: assignAndAwait },
  'serving.await': {
    describe: ({ node, stopped }) =>
      stopped ? `stop serving on ${node}` : `wait until ${node} serves clients`,
    apply: assignAndAwait,
    concurrentWith: ['serving.await'],
  },
};

function describeRoll({ node, stopped, isStart, restarted }: ServingTarget & RollReason): string {
  if (stopped) return `stop serving on ${node}`;
  if (isStart) return `start the serving containers on ${node}`;
  return restarted
    ? `restart ${restarted.join(', ')} on ${node}`
    : `update the serving containers on ${node}`;
}

async function assignAndAwait(
  { node, hash, stopped }: ServingTarget,
  context: StepContext,
): Promise<void> {
  const { ports, desired, progress } = context;
  const { agents, clock } = ports;
  await assign(node, hash, context);
  const isSettled = async (): Promise<boolean> => {
    const answers = await statusOfAll([...new Set([node, desired.self])], agents);
    // It was shut out after the plan was made, and cannot read its assignment before its return.
    if (node !== desired.self && isShutOut(node, answers)) {
      progress(`${node} is shut out, and applies the change after its readmission`);
      return true;
    }
    const status = answers.get(node);
    progress(describeProgress(status));
    return status !== undefined && serves(status, hash);
  };
  await until(isSettled, {
    clock,
    timeoutMs: timeoutsMs.servingHealthy,
    what: stopped ? `${node} to stop serving` : `${node} to serve with the new settings`,
    hint: `see "krillmanager status", and "docker ps" on ${node}; its port 9654 must be open to this server`,
  });
}

/**
 * A mirror serves a copy of another repository, its origin. It cannot serve before it has that
 * copy, so a failure to fetch it is shown instead of the agent's current activity.
 */
function describeProgress(status: NodeStatus | undefined) {
  const isMirror = Boolean(status?.origins);
  const fetchFault = status?.faults?.find(({ code }) => code === 'nothing-new');
  return isMirror && fetchFault ? fetchFault.what : status?.doing;
}

async function assignAll(
  { nodes, hash }: { readonly nodes: readonly Ip[]; readonly hash: string },
  context: StepContext,
): Promise<void> {
  await Promise.all(nodes.map((node) => assign(node, hash, context)));
}

async function assign(node: Ip, hash: string, { ports, desired }: StepContext): Promise<void> {
  // The nodes' krillsyncs coordinate through this directory, so it must exist before they start.
  await ports.files.directory(onVolume.barrier, accessOf(onVolume.barrier));
  const record = JSON.stringify({ hash, spec: desired.serving, release: desired.release.release });
  await ports.files.write(onVolume.wanted(node), record, rootOnly);
}

/** The node runs the desired specification and is healthy, which includes having content. */
export const serves = (status: NodeStatus, hash: string): boolean =>
  status.serving.hash === hash && status.serving.healthy;
