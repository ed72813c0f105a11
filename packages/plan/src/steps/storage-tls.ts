/**
 * The steps that manage mutual TLS between the GlusterFS daemons of the nodes. `trust.*` changes
 * the list of certificates that GlusterFS accepts, and `tls.*` turns TLS on or off.
 *
 * Invariant: Krill has exited before a volume in use switches to TLS, because all nodes remount.
 */

import {
  count,
  hasTlsOptions,
  type Ip,
  type NodeCertificateList,
  onVolume,
  type SingletonSpec,
  timeoutsMs,
  tlsOptions,
  until,
  volumeName,
} from '@krillmanager/core';
import type { Handlers, StepContext } from './handler.ts';
import { rollOverKeys } from './storage-tls-rollover.ts';
import { awaitTlsState, distributeTrust, turnTlsOff } from './storage-tls-trust.ts';

export type StorageTlsStep = Readonly<
  | {
      kind: 'trust.set';
      /** The step adds this server's certificate, which may not exist when the plan is made. */
      certificates: NodeCertificateList;
      /** The other servers that must have the list before anything else happens. */
      awaited: readonly Ip[];
      /** False before a switch: the nodes have the list, and do not use it yet. */
      isOn: boolean;
    }
  /** Turns TLS off on new servers, for a cluster without TLS. They are installed with TLS on. */
  | { kind: 'tls.waive'; nodes: readonly Ip[] }
  /** `krill` is the Swarm service to remove for the switch and to create again, if any. */
  | { kind: 'tls.switch'; nodes: readonly Ip[]; krill: SingletonSpec | null; destructive: true }
  /** For a switch that was interrupted. The agents complete it. */
  | { kind: 'tls.await'; nodes: readonly Ip[] }
  | { kind: 'trust.renew'; nodes: readonly Ip[] }
>;

export const storageTlsHandlers: Handlers<StorageTlsStep> = {
  'trust.set': {
    describe: ({ certificates }) =>
      `restrict GlusterFS to the TLS certificates of ${count(Object.keys(certificates).length, 'node')}`,
    apply: async ({ certificates, awaited, isOn }, context) => {
      const { ports, desired } = context;
      const ownCertificate = await ports.storageTls.prepare();
      const plannedEntry = certificates[desired.self] ?? [];
      // After an interrupted key rollover, the entry has a second certificate, which must stay.
      const ownEntry = plannedEntry.includes(ownCertificate) ? plannedEntry : [ownCertificate];
      const completeList = { ...certificates, [desired.self]: ownEntry };
      if (isOn) await turnTlsOn(context);
      await distributeTrust({ certificates: completeList }, awaited, context);
    },
  },
  'tls.waive': {
    describe: ({ nodes }) => `turn off TLS for GlusterFS on ${nodes.join(', ')}`,
    apply: ({ nodes }, context) => turnTlsOff(nodes, context),
  },
  'tls.switch': {
    describe: () =>
      'switch GlusterFS to TLS: Krill is down for up to two minutes, and RRDP and rsync continue',
    ask: () => ({ title: 'Changing GlusterFS to TLS', word: 'encrypt' }),
    apply: async ({ nodes, krill }, context) => {
      const { swarm, holdKrill } = context.ports;
      try {
        if (krill !== null) await swarm.removeService(krill.name);
        // Getting Krill's locks proves that it has exited.
        const locks = await holdKrill(timeoutsMs.krillEnded);
        await locks.release();
        // From here on the agents complete the switch, whatever happens to this command.
        await setTlsOptions(context);
        await awaitSwitch(nodes, context);
      } finally {
        // Restore Krill's service even after a failure or Ctrl-C. Krill starts once the volume is back.
        if (krill !== null) await swarm.applyService(krill);
      }
    },
  },
  'tls.await': {
    describe: ({ nodes }) => `wait until GlusterFS on ${nodes.join(', ')} has switched to TLS`,
    apply: ({ nodes }, context) => awaitSwitch(nodes, context),
  },
  'trust.renew': {
    describe: ({ nodes }) => `replace the TLS keys of GlusterFS on ${count(nodes.length, 'node')}`,
    apply: ({ nodes }, context) => rollOverKeys(nodes, context),
  },
};

/**
 * If the volume is in use, the agent does that instead, because it needs a remount. A mount that has outlived the
 * volume's records is ended here: the agent would restart glusterd while the next steps create the volume.
 */
async function turnTlsOn({ ports: { mount, pool, storageTls } }: StepContext): Promise<void> {
  if ((await mount.state()).mounted) {
    if ((await pool.volume(volumeName)) !== null) return;
    await mount.unmount();
  }
  await storageTls.turn(true);
}

/** This retries, because agents restart glusterd when they see the options, which may cut off its reply. */
async function setTlsOptions({ ports: { pool, clock }, progress }: StepContext): Promise<void> {
  const areSet = async (): Promise<boolean> => {
    const volume = await pool.volume(volumeName);
    if (!hasTlsOptions(volume?.options)) await pool.setOptions(volumeName, tlsOptions);
    return true;
  };
  await until(areSet, {
    clock,
    timeoutMs: timeoutsMs.trust,
    everyMs: 1000,
    what: 'glusterd to take the options for TLS',
    failing: progress,
  });
}

async function awaitSwitch(nodes: readonly Ip[], context: StepContext): Promise<void> {
  const { agents, mount } = context.ports;
  // Unmounting releases this command's lock on the volume. The remount would lose it anyway.
  if (nodes.includes(context.desired.self)) await mount.unmount();
  await awaitTlsState(nodes, context, {
    what: 'to change to TLS',
    poll: (ip) => agents.facts(ip),
    isDone: ({ isOn }) => isOn,
    timeoutMs: timeoutsMs.tlsSwitch,
  });
  await remountVolume(context);
}

async function remountVolume({ ports: { mount, files, clock }, progress }: StepContext) {
  const isBack = async (): Promise<boolean> => {
    await mount.mount(volumeName);
    return (await files.read(onVolume.cluster)) !== null;
  };
  await until(isBack, {
    clock,
    timeoutMs: timeoutsMs.tlsSwitch,
    everyMs: 1000,
    what: 'the volume to answer over TLS',
    hint: 'see "krillmanager status", then run this command again',
    failing: progress,
  });
}
