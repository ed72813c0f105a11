import { krillPortOf, krillUid, minuteMs } from '@krillmanager/core';
import { selfOf, settingsOf, type Task, type Writes } from '@krillmanager/tasks';
import { checkFacts } from '../server/server-checks.ts';
import type { AgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

/** Finds another program on Krill's port. The heartbeats tell the other nodes, which then avoid this one. */
export const checkKrillPort = ({
  state,
  network,
}: TaskPorts & Writes<AgentState, 'isKrillPortTaken'>): Task => ({
  name: 'krill-port',
  everyMs: 1000,
  timeoutMs: minuteMs,
  isNeeded: (view) => selfOf(view) !== null,
  run: async (view) => {
    const port = krillPortOf(settingsOf(view));
    // Krill listens on both, and fails to start without one of them.
    const addresses = [selfOf(view) ?? [], '127.0.0.1'].flat();
    const answers = await Promise.all(addresses.map((ip) => network.answers(ip, port)));
    const uids = answers.includes(true) ? await network.listenerUids(port) : [];
    // The listener's user id decides, because a Krill that has just started is not in the view yet.
    const isTaken = uids.length > 0 && !uids.includes(krillUid);
    state.isKrillPortTaken = isTaken;
    if (!isTaken) return {};
    const { faults } = checkFacts(view, { takenPorts: [port] });
    return {
      faults: faults.map((each) => ({
        ...each,
        what: `${each.what}: Krill cannot fail over to this node`,
      })),
      status: { krillPortTaken: true },
    };
  },
});

export const freePort = (port: number): string =>
  `find it with "ss -ltnp sport = :${port}", and stop it or give it another port`;
