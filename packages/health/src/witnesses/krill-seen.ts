// Records whether this node has seen Krill run since its boot. Such a node is a witness: it rules out
// that Krill's data was reverted to a snapshot meanwhile (witnesses.ts).
import {
  agentReports,
  glusterdPort,
  hasClockJumped,
  hasComponent,
  type Ip,
  isUnverified,
  krillPortOf,
  minuteMs,
  type PeerReport,
  paths,
  readableToAll,
} from '@krillmanager/core';
import type { NodeView, Task, Writes } from '@krillmanager/tasks';
import { hasSettings, settingsOf } from '@krillmanager/tasks';
import type { HealthState, KrillLastSeen } from '../state.ts';
import type { HealthTaskPorts } from '../task-ports.ts';

type WritesLastSeen = Writes<HealthState, 'krillLastSeen'>;

/** Longer than a failover stalls the volume, and shorter than a revert of the nodes with bricks. */
const lostAfterMs = 20_000;
const file = `${paths.heartbeats}/${agentReports.krillSeen}`;

/** Data goes back only if a majority of the bricks does. Below three nodes, one brick is enough. */
export const allowsRevert = (suspects: number, nodes: number): boolean =>
  suspects >= (nodes < 3 ? 1 : 2);

/** What this node tells the others. It never passes on what they have told it. */
export const reportLastSeen = (
  { is, offsetMs, hasFoundRevert }: KrillLastSeen,
  monotonicMs: number,
): PeerReport => ({
  hasSeenKrill: is === 'seen',
  hasLostKrill: is === 'lost',
  hasFoundRevert: hasFoundRevert === true,
  ...(offsetMs !== undefined && { witnessClockMs: offsetMs + monotonicMs }),
});

/** This node is no witness until it sees Krill again: the other bricks may be reverted, too. */
export const noteRevert = ({ state }: WritesLastSeen): void => {
  state.krillLastSeen = { is: state.krillLastSeen.is, hasFoundRevert: true };
};

export async function loadKrillSeen({
  local,
  state,
}: HealthTaskPorts & WritesLastSeen): Promise<void> {
  state.krillLastSeen = { is: (await local.read(file)) === null ? 'none' : 'seen' };
}

/** Lets Krill's supervisor tell a failover from a start after all bricks were down. */
export function recordKrillSeen(ports: HealthTaskPorts & WritesLastSeen): readonly Task[] {
  const { agents, clock, local, monotonicMs, network, peers, state } = ports;
  const hasSeenKrill = (): boolean => state.krillLastSeen.is === 'seen';
  const clockOffsetMs = (): number => clock.now() - monotonicMs();
  /** After a restart of the agent, a jump of the clock or a revert, this node has to see Krill again. */
  const isLastSeenValid = (): boolean => {
    const { offsetMs } = state.krillLastSeen;
    return offsetMs !== undefined && !hasClockJumped(clockOffsetMs(), offsetMs);
  };
  /** Whether a node has not booted since it saw Krill, and its GlusterFS is not stopped. */
  const hasStayedUp = async (ip: Ip, { addresses }: NodeView): Promise<boolean> => {
    // Asked anew: the report in the table of the peers may be from before a reboot.
    const report = addresses.includes(ip)
      ? { hasSeenKrill: hasSeenKrill() }
      : await peers.report(ip);
    if (report === null || isUnverified(report) || !report.hasSeenKrill) return false;
    return network.answers(ip, glusterdPort);
  };
  /** If only the mounts stall, and the nodes stay up, no data goes back. */
  const mayBeReverted = async (view: NodeView): Promise<boolean> => {
    if (!hasSettings(view)) return true;
    const { nodes } = settingsOf(view);
    const states = await Promise.all(nodes.map((ip) => hasStayedUp(ip, view)));
    return allowsRevert(states.filter((isUp) => !isUp).length, nodes.length);
  };
  const schedule = { everyMs: 1000, timeoutMs: minuteMs };
  const findKrill: Task = {
    ...schedule,
    name: 'krill-seen',
    isNeeded: (view) => !isLastSeenValid() && hasSettings(view) && view.volume !== null,
    run: async (view) => {
      const settings = settingsOf(view);
      const offsetMs = clockOffsetMs();
      // Another program may have Krill's port.
      const runsKrill = async (ip: Ip): Promise<boolean> =>
        (await network.answers(ip, krillPortOf(settings))) &&
        hasComponent(await agents.status(ip), 'krill');
      const runsKrillByNode = await Promise.all(settings.nodes.map(runsKrill));
      if (!runsKrillByNode.includes(true)) return;
      await local.write(file, '', readableToAll);
      state.krillLastSeen = { is: 'seen', offsetMs };
    },
  };
  const forgetKrill: Task = {
    ...schedule,
    name: 'krill-lost',
    isNeeded: ({ volume }) => volume === null && hasSeenKrill(),
    firstAfterMs: lostAfterMs,
    run: async (view) => {
      if (!(await mayBeReverted(view))) return;
      await local.remove(file);
      state.krillLastSeen = { is: 'lost' };
    },
  };
  return [findKrill, forgetKrill];
}
