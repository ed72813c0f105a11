import {
  type Clock,
  type Ip,
  isIp,
  isPauseOn,
  type PauseAnswer,
  parseIp,
  parseOrNull,
  pauseSchema,
} from '@krillmanager/core';
import type { Automation } from '../events/automation.ts';
import type { Routes } from './serve.ts';

/** For root's socket and for port 9654 only: every account may use the agent's other socket and port. */
export const controlRoutes = (
  actions: Automation,
  collectEvents: () => Promise<void>,
  clock: Pick<Clock, 'now'>,
  readmit: (node: Ip) => void,
): Routes => ({
  '/events': async (query) => {
    await collectEvents();
    const numberOf = (name: string): number => Number(query.get(name)) || 0;
    const body = await actions.read({ sinceMs: numberOf('sinceMs'), afterId: numberOf('afterId') });
    return { status: 200, body };
  },
  '/readmit': (query) => {
    const node = query.get('node') ?? '';
    if (!isIp(node)) return { status: 400, body: { error: 'the node is not an address' } };
    readmit(parseIp(node));
    return { status: 200, body: {} };
  },
  '/pause': async (query) => {
    if (query.has('order')) {
      const order = parseOrNull(query.get('order'), pauseSchema);
      if (order === null) return { status: 400, body: { error: 'the order is invalid' } };
      await actions.offerPause(order);
    }
    const pause = actions.pause();
    return {
      status: 200,
      body: { pause, isOn: isPauseOn(pause, clock.now()) } satisfies PauseAnswer,
    };
  },
});
