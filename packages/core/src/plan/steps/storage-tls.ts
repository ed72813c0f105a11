/**
 * The steps that manage mutual TLS between the GlusterFS daemons of the nodes.
 *
 * Terms:
 * - Trust list: the certificates that GlusterFS accepts, by node. The list with the highest serial
 *   wins. Each agent reports in its facts which serial it has.
 * - Switch: turning TLS on for a volume that is in use. All nodes remount, so Krill is stopped.
 * - Join secret: an optional secret that the cluster shares with a new server. A seal is an HMAC
 *   with it.
 *
 * Invariant: during a key rollover, every node trusts the key that every other node uses. So the
 * rollover may be interrupted at any point.
 */

import { fetchEnrolmentFacts } from '../../execute/enrolment-facts.ts';
import { until } from '../../execute/until.ts';
import { answersOf } from '../../model/answers-of.ts';
import { count } from '../../model/count.ts';
import type { Ip } from '../../model/ip.ts';
import type { NodeFacts } from '../../model/node-facts.ts';
import {
  hasTlsOptions,
  type NodeCertificateList,
  newerTrust,
  type StorageTlsFacts,
  type StorageTrust,
  tlsOptions,
  trustText,
} from '../../model/storage-trust.ts';
import { onVolume, volumeName } from '../../paths.ts';
import { agentUnit, timeoutsMs } from '../../policy.ts';
import { rootOnly } from '../../ports/files.ts';
import { readRecord } from '../../records/read-record.ts';
import { keyOfferSchema, trustSchema } from '../../records/stored-records.ts';
import type { SingletonSpec } from '../../services/container-spec.ts';
import type { Handlers, StepContext } from '../step.ts';

export type StorageTlsStep = Readonly<
  | {
      kind: 'trust.set';
      /** The step adds this server's certificate, which may not exist when the plan is made. */
      certificates: NodeCertificateList;
      /** The other servers that must have the list before anything else happens. */
      awaited: readonly Ip[];
      /**
       * New servers that have not proved their certificate with the join secret. Only for a
       * warning.
       */
      unproven: readonly Ip[];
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
    describe: ({ certificates, unproven }) =>
      `let GlusterFS trust the keys of ${count(Object.keys(certificates).length, 'node')}, and no others${unproven.length === 0 ? '' : `. Nothing proves that of ${unproven.join(', ')}, which has no join secret`}`,
    apply: async ({ certificates, awaited, isOn }, context) => {
      const { ports, desired } = context;
      const ownCertificate = await ports.storageTls.prepare();
      const plannedEntry = certificates[desired.self] ?? [];
      // After an interrupted key rollover, the entry has a second certificate, which must stay.
      const ownEntry = plannedEntry.includes(ownCertificate) ? plannedEntry : [ownCertificate];
      const completeList = { ...certificates, [desired.self]: ownEntry };
      // If the volume is mounted, the agent turns TLS on instead, because that needs a remount.
      if (isOn && !(await ports.mount.state()).mounted) await ports.storageTls.turn(true);
      await distributeTrust({ certificates: completeList }, awaited, context);
    },
  },
  'tls.waive': {
    describe: ({ nodes }) => `let GlusterFS on ${nodes.join(', ')} work without TLS`,
    apply: ({ nodes }, context) => turnTlsOff(nodes, context),
  },
  'tls.switch': {
    describe: () =>
      'change GlusterFS to TLS: Krill is away for up to two minutes, and RRDP and rsync go on',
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
        // Restore Krill's service even after a failure or Ctrl-C. Krill starts once the volume is
        // back.
        if (krill !== null) await swarm.applyService(krill);
      }
    },
  },
  'tls.await': {
    describe: ({ nodes }) => `wait until GlusterFS on ${nodes.join(', ')} has changed to TLS`,
    apply: ({ nodes }, context) => awaitSwitch(nodes, context),
  },
  'trust.renew': {
    describe: ({ nodes }) => `give GlusterFS a new key on each of ${count(nodes.length, 'node')}`,
    apply: ({ nodes }, context) => rollOverKeys(nodes, context),
  },
};

async function turnTlsOff(nodes: readonly Ip[], context: StepContext): Promise<void> {
  const { self } = context.desired;
  if (nodes.includes(self)) await context.ports.storageTls.turn(false);
  const otherNodes = nodes.filter((ip) => ip !== self);
  await awaitTlsState(otherNodes, context, {
    what: 'to work without TLS',
    poll: (ip) => requestTlsOff(ip, context),
    isDone: ({ isOn }) => !isOn,
  });
}

/**
 * Asks a new server to turn TLS off, by sending it a trust list with `tls: false`. Its agent
 * ignores a list that lacks its own certificate, so that is fetched first.
 */
async function requestTlsOff(ip: Ip, context: StepContext): Promise<NodeFacts | null> {
  const { ports, desired } = context;
  const certificate = (await fetchEnrolmentFacts(ports.agents, ip))?.storageTls?.certificate;
  if (certificate == null) return null;
  const certificates = { [desired.self]: [], [ip]: [certificate] };
  return sendTrust(ip, { serial: 0, tls: false, certificates }, context);
}

/** Each phase waits until all nodes have its list. A node uses the first key of its own entry. */
async function rollOverKeys(nodes: readonly Ip[], context: StepContext): Promise<void> {
  const concat = (first: NodeCertificateList, second: NodeCertificateList) =>
    Object.fromEntries(nodes.map((ip) => [ip, [...(first[ip] ?? []), ...(second[ip] ?? [])]]));
  const oldKeys = (await readCurrentTrust(context))?.certificates ?? {};
  // 1. A list with a renewal id asks each node to create a new key.
  const renewal = context.ports.randomToken().reveal();
  await distributeTrust({ certificates: oldKeys, renewal }, nodes, context);
  const newKeys = await collectNewKeys(renewal, nodes, context);
  // 2. All nodes trust the new keys, and still use the old ones.
  await distributeTrust({ certificates: concat(oldKeys, newKeys) }, nodes, context);
  // 3. They use the new keys.
  await distributeTrust({ certificates: concat(newKeys, oldKeys) }, nodes, context);
  // 4. They stop trusting the old keys.
  await distributeTrust({ certificates: newKeys }, nodes, context);
}

async function readCurrentTrust({ ports }: StepContext): Promise<StorageTrust | null> {
  const trustOnVolume = (await isVolumeAvailable(ports))
    ? await readRecord(ports.files, onVolume.storageTrust, trustSchema)
    : null;
  return newerTrust(await ports.storageTls.trust(), trustOnVolume);
}

const isVolumeAvailable = async ({ mount }: StepContext['ports']): Promise<boolean> =>
  (await mount.state()).answering;

/**
 * Distributes a new trust list, and waits until the nodes have it. Members read it from the volume.
 * New servers cannot mount that yet, so the list is sent to their agents.
 */
async function distributeTrust(
  content: Pick<StorageTrust, 'certificates' | 'renewal'>,
  awaitedNodes: readonly Ip[],
  context: StepContext,
): Promise<void> {
  const { ports } = context;
  // The serial is at least the current time. So it also exceeds that of a list which an interrupted
  // run has stored only on another server.
  const serial = Math.max(((await readCurrentTrust(context))?.serial ?? 0) + 1, ports.clock.now());
  const trust: StorageTrust = { ...content, serial, tls: true };
  if (await isVolumeAvailable(ports)) {
    await ports.files.write(onVolume.storageTrust, JSON.stringify(trust), rootOnly);
  }
  await ports.storageTls.adopt(trust);
  const deliver = async (ip: Ip): Promise<NodeFacts | null> => {
    const facts = await fetchEnrolmentFacts(ports.agents, ip);
    const isNewServer = facts?.cluster === null;
    return isNewServer ? sendTrust(ip, trust, context) : facts;
  };
  await awaitTlsState(awaitedNodes, context, {
    what: 'to take the list of keys',
    poll: deliver,
    isDone: (tls) => tls.serial === serial,
  });
}

/**
 * Sends the list to the agent of a new server, with a seal if there is a join secret.
 * @returns the facts in its reply, which cannot be authenticated yet, or null if there are none
 */
async function sendTrust(
  ip: Ip,
  trust: StorageTrust,
  { ports, desired: { joinSecret } }: StepContext,
) {
  const seal = joinSecret && ports.seal(joinSecret, trustText(trust));
  return (await ports.agents.offerTrust(ip, { trust, ...(seal && { seal }) }))?.unverified ?? null;
}

interface TlsWait {
  readonly what: string;
  readonly poll: (ip: Ip) => Promise<NodeFacts | null>;
  readonly isDone: (tls: StorageTlsFacts) => boolean;
  readonly timeoutMs?: number;
}

/** Polls each node until its TLS state `isDone`. An error in a poll is only shown as progress. */
async function awaitTlsState(
  nodes: readonly Ip[],
  { ports: { clock }, progress }: StepContext,
  { what, poll, isDone, timeoutMs = timeoutsMs.trust }: TlsWait,
): Promise<void> {
  let pendingNodes = nodes;
  const areDone = async (): Promise<boolean> => {
    const factsByNode = await answersOf(pendingNodes, poll);
    pendingNodes = pendingNodes.filter((ip) => {
      const { gluster, storageTls } = factsByNode.get(ip) ?? {};
      const isGlusterdUp = Boolean(gluster);
      const hasFinished = isGlusterdUp && storageTls && isDone(storageTls);
      return !hasFinished;
    });
    // `until` passes this message to `failing`, and polls again.
    if (pendingNodes.length > 0) throw new Error(`waiting for ${pendingNodes.join(', ')}`);
    return true;
  };
  await until(areDone, {
    clock,
    timeoutMs,
    what: `all servers ${what}`,
    hint: `see "journalctl -u ${agentUnit}" there. A new server obeys the first master that has asked, until "krillmanager --slave=1 init" is run there again. If most bricks have moved while a node was down, remove it and add it again`,
    failing: progress,
  });
}

/**
 * This retries, because agents restart glusterd when they see the options, which may cut off its
 * reply.
 */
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

async function collectNewKeys(
  renewal: string,
  nodes: readonly Ip[],
  { ports: { files, agents, clock } }: StepContext,
): Promise<NodeCertificateList> {
  const newKeys = new Map<Ip, readonly string[]>();
  const areOffered = async (): Promise<boolean> => {
    for (const ip of nodes.filter((node) => !newKeys.has(node))) {
      // A request wakes the agent, so that it sees the renewal at once.
      await agents.facts(ip);
      const offer = await readRecord(files, onVolume.keyOffer(ip), keyOfferSchema);
      if (offer?.renewal === renewal) newKeys.set(ip, [offer.certificate]);
    }
    return newKeys.size === nodes.length;
  };
  await until(areOffered, {
    clock,
    timeoutMs: timeoutsMs.trust,
    what: 'all nodes to make a new key',
    hint: 'see "krillmanager status", then run this command again',
  });
  return Object.fromEntries(newKeys);
}
