import { fetchEnrolmentFacts } from '../../execute/enrolment-facts.ts';
import { until } from '../../execute/until.ts';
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
      /** This server adds its own, which may not exist yet. */
      certificates: NodeCertificateList;
      /** The other servers that must have the list before anything else happens. */
      awaited: readonly Ip[];
      /** New servers without the join secret that this master has. */
      unproven: readonly Ip[];
      /** False before a switch: the nodes have the list, and do not use it yet. */
      isOn: boolean;
    }
  /** A server is installed with TLS, so that no stranger reaches its glusterd. */
  | { kind: 'tls.waive'; nodes: readonly Ip[] }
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
      const own = await ports.storageTls.prepare();
      const listed = certificates[desired.self] ?? [];
      const all = { ...certificates, [desired.self]: listed.includes(own) ? listed : [own] };
      // A member is switched by its agent, which also mounts the volume again.
      if (isOn && !(await ports.mount.state()).mounted) await ports.storageTls.turn(true);
      await spread({ certificates: all }, awaited, context);
    },
  },
  'tls.waive': {
    describe: ({ nodes }) => `let GlusterFS on ${nodes.join(', ')} work without TLS`,
    apply: async ({ nodes }, context) => {
      const { ports, desired } = context;
      const { self } = desired;
      if (nodes.includes(self)) await ports.storageTls.turn(false);
      const waive = async (ip: Ip): Promise<NodeFacts | null> => {
        const own = (await fetchEnrolmentFacts(ports.agents, ip))?.storageTls?.certificate;
        if (own == null) return null;
        const certificates = { [self]: [], [ip]: [own] };
        return offer(ip, { serial: 0, tls: false, certificates }, context);
      };
      const others = nodes.filter((ip) => ip !== self);
      await awaitAll(others, 'to work without TLS', waive, ({ isOn }) => !isOn, context);
    },
  },
  'tls.switch': {
    describe: () =>
      'change GlusterFS to TLS: Krill is away for up to two minutes, and RRDP and rsync go on',
    ask: () => ({ title: 'Changing GlusterFS to TLS', word: 'encrypt' }),
    apply: async ({ nodes, krill }, context) => {
      const { swarm, holdKrill } = context.ports;
      try {
        if (krill !== null) await swarm.removeService(krill.name);
        await (await holdKrill(timeoutsMs.krillEnded)).release();
        // From here on the agents complete the switch, whatever happens to this command.
        await setTlsOptions(context);
        await awaitSwitch(nodes, context);
      } finally {
        // Also after Ctrl-C. It starts as soon as the volume is back.
        if (krill !== null) await swarm.applyService(krill);
      }
    },
  },
  'tls.await': {
    describe: ({ nodes }) => `wait until GlusterFS on ${nodes.join(', ')} has changed to TLS`,
    apply: ({ nodes }, context) => awaitSwitch(nodes, context),
  },
  // After each part, every node trusts the key that every other one uses. So it may end anywhere.
  'trust.renew': {
    describe: ({ nodes }) => `give GlusterFS a new key on each of ${count(nodes.length, 'node')}`,
    apply: async ({ nodes }, context) => {
      const { ports } = context;
      const present = (await heldTrust(context))?.certificates ?? {};
      const renewal = ports.randomToken().reveal();
      await spread({ certificates: present, renewal }, nodes, context);
      const next = await offeredKeys(renewal, nodes, context);
      const listing = (order: (old: readonly string[], added: readonly string[]) => string[]) => ({
        certificates: Object.fromEntries(
          nodes.map((ip) => [ip, order(present[ip] ?? [], next[ip] ?? [])]),
        ),
      });
      await spread(
        listing((old, added) => [...old, ...added]),
        nodes,
        context,
      );
      // A node changes to its next key when that comes first.
      await spread(
        listing((old, added) => [...added, ...old]),
        nodes,
        context,
      );
      await spread({ certificates: next }, nodes, context);
    },
  },
};

async function heldTrust({ ports }: StepContext): Promise<StorageTrust | null> {
  const published = (await isWritable(ports))
    ? await readRecord(ports.files, onVolume.storageTrust, trustSchema)
    : null;
  return newerTrust(await ports.storageTls.trust(), published);
}

const isWritable = async ({ mount }: StepContext['ports']): Promise<boolean> =>
  (await mount.state()).answering;

/** Members read the list on the volume. Servers that are in no cluster are told it. */
async function spread(
  content: Pick<StorageTrust, 'certificates' | 'renewal'>,
  awaited: readonly Ip[],
  context: StepContext,
): Promise<void> {
  const { ports } = context;
  // By the clock, so that it also overrides a list that a killed run left on its own server only.
  const serial = Math.max(((await heldTrust(context))?.serial ?? 0) + 1, ports.clock.now());
  const trust: StorageTrust = { ...content, serial, tls: true };
  if (await isWritable(ports)) {
    await ports.files.write(onVolume.storageTrust, JSON.stringify(trust), rootOnly);
  }
  await ports.storageTls.adopt(trust);
  const tell = async (ip: Ip): Promise<NodeFacts | null> => {
    const facts = await fetchEnrolmentFacts(ports.agents, ip);
    return facts?.cluster === null ? offer(ip, trust, context) : facts;
  };
  await awaitAll(
    awaited,
    'to take the list of keys',
    tell,
    (tls) => tls.serial === serial,
    context,
  );
}

async function offer(ip: Ip, trust: StorageTrust, { ports, desired: { joinSecret } }: StepContext) {
  const seal = joinSecret && ports.seal(joinSecret, trustText(trust));
  return (await ports.agents.offerTrust(ip, { trust, ...(seal && { seal }) }))?.unverified ?? null;
}

async function awaitAll(
  nodes: readonly Ip[],
  what: string,
  ask: (ip: Ip) => Promise<NodeFacts | null>,
  isDone: (tls: StorageTlsFacts) => boolean,
  { ports: { clock }, progress }: StepContext,
  timeoutMs: number = timeoutsMs.trust,
): Promise<void> {
  let left = nodes;
  const areDone = async (): Promise<boolean> => {
    const facts = await Promise.all(left.map(ask));
    left = left.filter((_ip, at) => {
      const { gluster, storageTls } = facts[at] ?? {};
      return !gluster || !storageTls || !isDone(storageTls);
    });
    if (left.length > 0) throw new Error(`waiting for ${left.join(', ')}`);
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

/** An agent restarts its glusterd as soon as it sees the options. That may cut off the answer. */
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
  const { agents, mount, files, clock } = context.ports;
  // This gives up the lock on the volume, which would be lost with the mount.
  if (nodes.includes(context.desired.self)) await mount.unmount();
  const { tlsSwitch: timeoutMs } = timeoutsMs;
  const ask = (ip: Ip) => agents.facts(ip);
  await awaitAll(nodes, 'to change to TLS', ask, ({ isOn }) => isOn, context, timeoutMs);
  const isBack = async (): Promise<boolean> => {
    await mount.mount(volumeName);
    return (await files.read(onVolume.cluster)) !== null;
  };
  await until(isBack, {
    clock,
    timeoutMs,
    everyMs: 1000,
    what: 'the volume to answer over TLS',
    hint: 'see "krillmanager status", then run this command again',
    failing: context.progress,
  });
}

async function offeredKeys(
  renewal: string,
  nodes: readonly Ip[],
  { ports: { files, agents, clock } }: StepContext,
): Promise<NodeCertificateList> {
  const next = new Map<Ip, readonly string[]>();
  const areOffered = async (): Promise<boolean> => {
    for (const ip of nodes.filter((each) => !next.has(each))) {
      // The question lets the agent look at once.
      await agents.facts(ip);
      const found = await readRecord(files, onVolume.keyOffer(ip), keyOfferSchema);
      if (found?.renewal === renewal) next.set(ip, [found.certificate]);
    }
    return next.size === nodes.length;
  };
  await until(areOffered, {
    clock,
    timeoutMs: timeoutsMs.trust,
    what: 'all nodes to make a new key',
    hint: 'see "krillmanager status", then run this command again',
  });
  return Object.fromEntries(next);
}
