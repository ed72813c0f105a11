/**
 * If the Swarm's leader dies with Krill, the next leader's agent has to evict that Krill. The agent's loop would notice
 * the election late: Docker forwards a request to the dead leader, and the loop waits for it.
 */
import type { Swarm } from '@krillmanager/core';
import type { PeerTable } from '../peer-table.ts';

/** A Swarm elects its next leader this long after it has lost one. */
const electionMs = { from: 9000, to: 30_000 };

export function expectsElection({ heartbeats }: PeerTable, nowMs: number): boolean {
  const isDue = (silentMs: number) => silentMs > electionMs.from && silentMs < electionMs.to;
  const lostManagers = heartbeats.authenticated(
    ({ value, atMs }) => value.state.manager && isDue(nowMs - atMs),
  );
  return lostManagers.size > 0;
}

/** A living leader answers sooner. If it is too busy, the next call asks again. */
const questionMs = 1000;

/** @returns a function for each heartbeat around an election. It runs `lead` if this node leads, and never fails */
export function electionWatch(swarm: Pick<Swarm, 'membership'>, lead: () => Promise<void>) {
  let isBusy = false;
  return async (): Promise<void> => {
    if (isBusy) return;
    isBusy = true;
    const answer = await swarm.membership(questionMs).catch(() => null);
    if (answer?.leader) await lead();
    isBusy = false;
  };
}
