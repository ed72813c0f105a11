import { finding } from '../model/user-error.ts';
import { paths, volumeName } from '../paths.ts';
import { checkServer, serverWarnings } from './check-node.ts';
import type { CommandScope } from './command-scope.ts';
import { planServingTrial } from './plan-custom-settings.ts';
import { planCluster } from './plan-init.ts';
import { planServing } from './plan-serving.ts';

/** All that any command changes on a mirror: the steps of `init` that need no Swarm, volume or Krill. */
export const mirrorOnly: CommandScope = {
  plan: (observed, desired) => ({
    version: 1,
    steps: [
      ...(observed.contents === null ? [{ kind: 'mirror.prepare' } as const] : []),
      ...(observed.agentEnabled && observed.contents !== null
        ? []
        : [{ kind: 'agent.enable', node: desired.self } as const]),
      ...planServingTrial(observed, desired),
      ...planCluster(observed, desired),
      ...planServing(observed, desired, () => false),
    ],
  }),
  check: (observed, desired) => {
    const { self, facts, peers, volume } = observed;
    const own = facts.get(self);
    // `leave` keeps the volume of a single server, because it is the only one with Krill's data.
    if (peers.length === 0 && volume !== null) {
      const gluster = (verb: string) => `gluster --mode=script volume ${verb} ${volumeName}`;
      return finding(`this server, ${self}, still has the volume of a cluster, with Krill's keys`, {
        hint: `if that cluster is no longer needed, run "${gluster('stop')}; ${gluster('delete')}". Then move ${paths.brick} off this server, and run this command again`,
      });
    }
    if (peers.length > 0) {
      return finding(`this server, ${self}, is a part of a cluster`, {
        hint: 'a mirror has no keys of a cluster: choose another server, or run "krillmanager leave" first',
      });
    }
    // A mirror has no Swarm, and may have a small disk.
    const swarm = { clusterId: null, state: 'inactive' };
    return own ? checkServer(self, { ...own, swarm, disks: [] }, observed, desired) : [];
  },
  warnings: serverWarnings,
  asks: ['docker'],
};
