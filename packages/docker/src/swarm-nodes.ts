import { exitCodes, type Swarm, type SwarmNode, UserError } from '@krillmanager/core';
import { until } from './engine.ts';
import type { LedEngine } from './led-engine.ts';
import { roleTimeoutMs, settleTimeoutMs } from './policy.ts';

/**
 * Reads and changes the nodes of a Swarm, through one of its managers.
 * @param roleMs how long a node may take to assume its new role
 */
export function swarmNodes(
  engine: LedEngine,
  roleMs: number = roleTimeoutMs,
): Pick<
  Swarm,
  'nodes' | 'setRole' | 'setAvailability' | 'setLabel' | 'changeLabel' | 'removeNode'
> {
  const inspect = (id: string) =>
    engine.ask<NodeObject>(`looking at node ${id}`, (docker) => docker.getNode(id).inspect());

  /**
   * An update names the version that it is based on. If another update came first, it is made
   * again.
   * @param changed returns null if there is nothing left to change
   * @returns whether something was changed
   */
  const change = async (
    what: string,
    id: string,
    changed: (spec: NodeObject['Spec']) => NodeObject['Spec'] | null,
  ): Promise<boolean> => {
    const deadline = performance.now() + settleTimeoutMs;
    for (;;) {
      const { Spec, Version } = await inspect(id);
      const _body = changed(Spec);
      if (_body === null) return false;
      const options = { _query: { version: Version.Index }, _body };
      try {
        await engine.ask(what, (docker) => docker.getNode(id).update(options));
        return true;
      } catch (error) {
        const latest = await inspect(id);
        if (latest.Version.Index === Version.Index || performance.now() > deadline) throw error;
      }
    }
  };

  return {
    nodes: async () => {
      const nodeObjects = await engine.ask<readonly NodeObject[]>('listing the nodes', (docker) =>
        docker.listNodes(),
      );
      return nodeObjects.map(swarmNode);
    },
    setRole: async (id, role) => {
      const what = `making node ${id} a ${role}`;
      await change(what, id, (spec) => ({ ...spec, Role: role }));
      if (await until(roleMs, async () => hasRole(await inspect(id), role))) return;
      throw new UserError(`${what}: it did not become one within ${roleMs / 1000} s`, {
        hint: 'check that it is up and that the servers reach each other on port 2377; then run this command again',
        exitCode: exitCodes.notConverged,
      });
    },
    setAvailability: async (id, availability) => {
      const what = `setting the availability of node ${id}`;
      await change(what, id, (spec) => ({ ...spec, Availability: availability }));
    },
    setLabel: async (id, label, value) => {
      const what = `setting the label ${label} of node ${id}`;
      await change(what, id, (spec) => withLabel(spec, label, value));
    },
    changeLabel: (id, label, from, to) =>
      change(`changing the label ${label} of node ${id}`, id, (spec) =>
        spec.Labels?.[label] === from ? withLabel(spec, label, to) : null,
      ),
    removeNode: async (id) => {
      await engine.find(`removing node ${id} from the Swarm`, (docker) =>
        docker.getNode(id).remove({ force: true }),
      );
    },
  };
}

/** The fields of a node object that we read. */
export interface NodeObject {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: {
    readonly Role: 'manager' | 'worker';
    readonly Availability: SwarmNode['availability'];
    readonly Labels: Readonly<Record<string, string>> | null;
  };
  readonly Description: { readonly Hostname: string };
  readonly Status: { readonly State: string; readonly Addr: string };
  readonly ManagerStatus?: {
    readonly Leader?: boolean;
    readonly Reachability: 'unknown' | 'unreachable' | 'reachable';
    readonly Addr: string;
  };
}

/**
 * The node's actual role, which follows its assigned role with a delay. A manager counts for the
 * quorum exactly as long as it is a member of Raft.
 */
export const swarmNode = (node: NodeObject): SwarmNode => ({
  id: node.ID,
  address: node.Status.Addr,
  hostname: node.Description.Hostname,
  role: node.ManagerStatus ? 'manager' : 'worker',
  ready: node.Status.State === 'ready',
  availability: node.Spec.Availability,
  labels: node.Spec.Labels ?? {},
  leader: node.ManagerStatus?.Leader ?? false,
});

export const hasRole = (node: NodeObject, role: 'manager' | 'worker'): boolean =>
  role === 'manager' ? node.ManagerStatus?.Reachability === 'reachable' : !node.ManagerStatus;

/** The specification with the label set. Null removes the label. */
export function withLabel(spec: NodeObject['Spec'], label: string, value: string | null) {
  const { [label]: _, ...others } = spec.Labels ?? {};
  return { ...spec, Labels: value === null ? others : { ...others, [label]: value } };
}
