import type { Route } from '@krillmanager/host';
import type { Agent } from '../tasks/agent.ts';
import { allSubjects } from '../tasks/all-subjects.ts';
import { type Routes, send } from './serve.ts';
import { readServerPair } from './server-pair.ts';

/** What the agent answers to other nodes on port 9654, behind mutual TLS. */
export const clusterRoutes = (agent: Agent, answers: Routes): Readonly<Record<string, Route>> =>
  Object.fromEntries([
    ...Object.entries<Routes[string]>({
      ...answers,
      '/server-pair': async () => ({ status: 200, body: await readServerPair(agent.files) }),
    }).map(([path, route]): [string, Route] => [
      path,
      async (query, response) => send(response, await route(query), false),
    ]),
    ...allSubjects.flatMap(({ routes }) => Object.entries(routes?.(agent) ?? {})),
  ]);
