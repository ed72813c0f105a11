import { minuteMs, type ServerPair } from '@krillmanager/core';
import { type NodeView, selfOf, type Task, type Writes } from '@krillmanager/tasks';
import type { AgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

/**
 * A node without the volume still serves, perhaps for weeks, e.g. while it is shut out. So it gets
 * the current HTTPS certificate from a node that has the volume. The loop then installs it.
 */
export function fetchPeerCertificate({
  log,
  state,
  peers,
}: TaskPorts & Writes<AgentState, 'peerCertificate'>): Task {
  const askOthers = async (view: NodeView): Promise<ServerPair | null> => {
    const others = (view.localState.settings?.nodes ?? []).filter((ip) => ip !== selfOf(view));
    for (const ip of others) {
      const pair = await peers.serverPair(ip);
      if (pair !== null) return pair;
    }
    return null;
  };
  return {
    name: 'peer-certificate',
    everyMs: minuteMs,
    // Run when the volume returns, too, to drop the peer's certificate: it would be outdated at the next loss.
    dependsOn: ({ volume }) => String(volume === null),
    run: async (view) => {
      const pair = view.volume === null ? await askOthers(view) : null;
      if (pair !== null && pair.certificate !== state.peerCertificate?.certificate)
        log('another node has sent the current HTTPS certificate');
      state.peerCertificate = pair;
    },
  };
}
