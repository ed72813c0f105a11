/**
 * A mirror is a single server that copies an RPKI repository and serves it. It has no Swarm, no
 * GlusterFS volume, no Krill and no CA keys. It keeps the records (`contents`) that a cluster has
 * on its volume in a local directory, so it can reuse the planners of a cluster.
 */

import { finding, paths, volumeName } from '@krillmanager/core';
import { checkServer, serverWarnings } from '../checks/check-node-server.ts';
import { planCluster } from '../plans/plan-cluster.ts';
import { planServingTrial } from '../plans/plan-custom-settings.ts';
import { planServing } from '../plans/plan-serving.ts';
import type { CommandScope } from './command-scope.ts';

/** The plan and the preflight check of every command that changes a mirror. */
export const mirrorOnly: CommandScope = {
  plan: (observed, desired) => ({
    version: 1,
    steps: [
      ...(observed.contents === null ? [{ kind: 'mirror.prepare' } as const] : []),
      // `mirror.prepare` stops a running agent, so the agent is also started after that step.
      ...(observed.agentEnabled && observed.contents !== null
        ? []
        : [{ kind: 'agent.enable', node: desired.self } as const]),
      ...planServingTrial(observed, desired),
      ...planCluster(observed, desired),
      // The only node is this server, so it is never skipped as unavailable.
      ...planServing(observed, desired, () => false),
    ],
  }),
  check: (observed, desired) => {
    const { self, facts, peers, volume } = observed;
    const ownFacts = facts.get(self);
    // `leave` keeps the volume of a single server, because it is the only one with Krill's data.
    if (peers.length === 0 && volume !== null) {
      const glusterCommand = (verb: string) => `gluster --mode=script volume ${verb} ${volumeName}`;
      return finding(`this server, ${self}, still has the volume of a cluster, with Krill's keys`, {
        hint: `choose another server. Only if that cluster is no longer needed, and you have a backup of it, run "${glusterCommand('stop')}; ${glusterCommand('delete')}". Then move ${paths.brick} off this server, and run this command again`,
      });
    }
    if (peers.length > 0) {
      return finding(`this server, ${self}, is a part of a cluster`, {
        hint: 'a mirror has no keys of a cluster: choose another server, or run "krillmanager leave" first',
      });
    }
    // Skip the checks of the Swarm and of free disk space, which apply only to a cluster.
    const swarm = { clusterId: null, state: 'inactive' };
    return ownFacts ? checkServer(self, { ...ownFacts, swarm, disks: [] }, observed, desired) : [];
  },
  warnings: serverWarnings,
  // Of the local daemons, only dockerd has to answer.
  asks: ['docker'],
};
