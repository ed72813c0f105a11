import type { NodeStatus } from '@krillmanager/core';
import { answerEnrolment } from '@krillmanager/machine/enrolment/answer-enrolment';
import { collectFacts, type Machine } from '@krillmanager/machine/machine';
import { nextAnswer, sharedAnswer } from '@krillmanager/peers/limit-answers';
import type { DrainSafety } from '@krillmanager/plan';
import type { WakeUp } from '../reconcile/wake-up.ts';
import type { Routes } from './serve.ts';

/** Any machine can send requests, and each observation starts processes and asks Docker. */
const minIntervalMs = 250;
/** This check also queries glusterd, whose commands lock the whole cluster. */
const drainSafetyCacheMs = 5000;

export interface AgentAnswers {
  readonly machine: Machine;
  readonly release: string;
  readonly wakeUp: WakeUp;
  /** Null before the agent's first observation of its node. */
  readonly status: () => Promise<NodeStatus | null>;
  /** That part of the status, which each round of a repair of the survivors needs. */
  readonly copies: () => Promise<Pick<NodeStatus, 'copies'> | null>;
  readonly doing: () => string;
  readonly heartbeats: () => Promise<object>;
  /** Whether the cluster can do without this node now; null if it is in no cluster. */
  readonly spare: () => Promise<DrainSafety | null>;
}

export function agentRoutes(agent: AgentAnswers): Routes {
  const { machine, release, wakeUp, doing, heartbeats } = agent;
  const { clock } = machine;
  const readFacts = nextAnswer(() => collectFacts(machine, release), clock, minIntervalMs);
  const facts = async () => {
    wakeUp.request();
    return { status: 200, body: await readFacts() };
  };
  const status = nextAnswer(agent.status, clock, minIntervalMs);
  const copies = nextAnswer(agent.copies, clock, minIntervalMs);
  const readDrainSafety = sharedAnswer(agent.spare, clock, drainSafetyCacheMs);
  return {
    '/facts': facts,
    '/recruit': async (query, caller = null) => {
      const [enrolment, seal] = [query.get('enrolment') ?? '', query.get('seal') ?? ''];
      await answerEnrolment({ enrolment, seal }, caller, machine);
      return facts();
    },
    '/status': async (query) => {
      wakeUp.request();
      const body = await (query.get('only') === 'copies' ? copies() : status());
      return body === null ? { status: 503, body: { doing: doing() } } : { status: 200, body };
    },
    '/live': () => ({ status: 200, body: { live: true } }),
    '/cluster': async () => {
      const drainSafety = await readDrainSafety();
      const problems = drainSafety === null ? [doing()] : drainProblems(drainSafety);
      const canSpare = problems.length === 0;
      return { status: canSpare ? 200 : 412, body: { canSpare, problems } };
    },
    '/heartbeats': async () => ({ status: 200, body: await heartbeats() }),
  };
}

/** The routes on whose answers agents and commands base decisions. They are also served on authenticated channels. */
export const decisiveRoutes = (routes: Routes): Routes =>
  Object.fromEntries(
    Object.entries(routes).filter(([path]) => ['/facts', '/status', '/heartbeats'].includes(path)),
  );

const drainProblems = ({ problems, losses }: DrainSafety): readonly string[] => [
  ...problems.map(({ message, hint }) => `${message}; ${hint}`),
  ...losses.map((loss) => `${loss} while this server is off`),
];
