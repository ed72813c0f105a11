import {
  type Agents,
  type Clock,
  describeFault,
  type NodeStatus,
  plainStatusOfAll,
  summarise,
} from '@krillmanager/core';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';
import type { Answer, Routes } from './serve.ts';

/** An uptime service polls from several locations, and each answer queries all nodes. */
const cacheMs = 1000;

interface HealthPorts {
  /** Null before the agent's first observation of its node. */
  readonly status: () => Promise<NodeStatus | null>;
  readonly agents: Pick<Agents, 'plainStatus'>;
  readonly clock: Pick<Clock, 'now'>;
}

/** 200 only if `krillmanager status` on this node would exit with 0. */
export function healthRoute({ status, agents, clock }: HealthPorts): Pick<Routes, '/health'> {
  const checkCluster = async (): Promise<Answer> => {
    const ownStatus = await status();
    if (ownStatus === null) {
      return { status: 503, body: { ok: false, problems: ['the agent has just started'] } };
    }
    const { ok, faults } = summarise(
      ownStatus,
      (await plainStatusOfAll(ownStatus, agents)).unverified,
    );
    const problems = faults.map((each) =>
      [each.nodes.join(', '), describeFault(each)].filter(Boolean).join(': '),
    );
    return { status: ok ? 200 : 503, body: { ok, problems } };
  };
  return { '/health': sharedAnswer(checkCluster, clock, cacheMs) };
}
