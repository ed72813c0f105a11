import { refuseNewCleartext } from '@krillmanager/backup/retention/cleartext-remote';
import {
  answersOf,
  defaultsVersion,
  describeDistance,
  healsFast,
  type Ip,
  isMember,
  isPooled,
  onChange,
  parseConfiguration,
  type Release,
  Secret,
  statusOfAll,
  timeoutsMs,
  UserError,
  waitAWhile,
} from '@krillmanager/core';
import {
  type Desired,
  everything,
  lacksHealOptions,
  mirrorOnly,
  preflightHere,
  withFinish,
} from '@krillmanager/plan';
import { refuseNewRisks } from '@krillmanager/trial/refuse-risks';
import { configuredPasswords } from '../configuration/configured-passwords.ts';
import { currentSettings } from '../configuration/current-settings.ts';
import type { Draft } from '../configuration/draft.ts';
import { newerThanFile } from '../configuration/outdated-file.ts';
import { requestedSettings } from '../configuration/requested-settings.ts';
import { changeCluster, refuse } from '../run/change-cluster.ts';
import type { Context } from '../run/context.ts';
import { desiredCluster } from '../run/desired-cluster.ts';
import { knownJoinSecrets, requireSecretSource } from '../run/join-secrets.ts';
import { awaitCertificate, awaitRepository } from './await-clients.ts';
import { rollBackKrillSettings } from './former-settings.ts';
import { mirrorFiles, mirrorSummary, requireSameKind } from './mirror.ts';
import {
  clusterNodes,
  otherNodes,
  ownClusterAddress,
  ownListed,
  parseSeconds,
  parseSlaveIps,
  refuseServiceAddress,
  requireOneFamily,
  requireQuorum,
} from './parse-options.ts';
import { readRequests, readSetupProgress, summaryText } from './print-summary.ts';
import { tryOrigins } from './try-origins.ts';
import { waitForSlaves } from './wait-for-slaves.ts';

/**
 * Forms or changes the cluster. Without a list of nodes, from --slave-ips or `nodes`, a cluster keeps its nodes.
 * @param given a draft: the text from the wizard or from `edit` that replaces the configuration file
 */
export async function initMaster(context: Context, given?: Draft): Promise<number> {
  const { machine, options, log } = context;
  const usesDefaultFile = given === undefined && options.config === undefined;
  const draft = usesDefaultFile ? await newerThanFile(context) : given;
  let certificateProblem: string | null = null;
  const warn = onChange(log);
  let originCheck: Promise<void> | undefined;
  return changeCluster(context, {
    name: 'init',
    scope: withFinish(everything),
    mirrorScope: withFinish(mirrorOnly),
    desired: async () => {
      const requested = await requestedCluster(context, draft);
      warn(requested.warnings.map((each) => `! ${each}`).join('\n') || undefined);
      originCheck ??= tryOrigins(context, requested.desired.settings);
      await originCheck;
      return requested.desired;
    },
    before: async (desired, observe) => {
      if (desired.settings.publication) return; // A mirror has no other nodes.
      await awaitGlusterd(context, desired.nodes);
      await awaitReturns(context, desired.nodes);
      const before = async (): Promise<void> => {
        const observed = await observe();
        const isReadyHere = preflightHere(observed, desired).length === 0;
        if (!isReadyHere) refuse(everything.check(observed, desired));
      };
      const requireSecrets = (servers: readonly Ip[]) => requireSecretSource(context, servers);
      await waitForSlaves(desired, machine, { ...machine.network, log, before, requireSecrets });
      await logLatency(context, desired);
    },
    confirm: async () => draft?.accept(true),
    warn: ({ kind }, what) => {
      if (kind === 'acme.order') certificateProblem = what;
      else log(`! ${what}`);
    },
    finish: async (desired, steps, inRole) => {
      await draft?.accept(false);
      await warnOfSlowHeal(context, desired);
      if (!draft?.awaitsData) await printWhenServed(inRole, desired, steps, certificateProblem);
    },
  }).catch((error: unknown) =>
    rollBackKrillSettings(context, error, {
      name: 'init',
      remedy: given?.applied
        ? 'correct the settings, and run the command again'
        : 'your file still has the new settings: correct them, and run the command again',
    }),
  );
}

/** The plan leaves the volume's heal options out while a node is down. */
async function warnOfSlowHeal({ machine, log }: Context, { settings, volume }: Desired) {
  if (settings.publication || !healsFast(settings)) return;
  const currentVolume = await machine.pool.volume(volume.name).catch(() => null);
  if (currentVolume === null || !lacksHealOptions(currentVolume)) return;
  log(
    '! The volume lacks the heal options of a new one, so a brick heals slowly. Run "krillmanager init" again when all nodes are healthy',
  );
}

/** Before the first change, so that the operator can still choose other servers. */
async function logLatency({ machine, log }: Context, { self, nodes }: Desired): Promise<void> {
  const others = nodes.filter((ip) => ip !== self);
  const latencyWarning = describeDistance(await answersOf(others, machine.network.roundTrip));
  if (latencyWarning !== null) log(`! ${latencyWarning}`);
}

/** Waits while agents restart a failed glusterd. They also rewrite its peer files if those are damaged. */
async function awaitGlusterd(
  { machine: { agents, clock, pool }, log }: Context,
  nodes: readonly Ip[],
) {
  const peers = await pool.peers().catch(() => null);
  const absentIps = nodes.filter(
    (ip) => peers === null || (isPooled(peers, ip) && !isMember(peers, ip)),
  );
  const logProgress = onChange(log);
  const areStarted = async (): Promise<boolean> => {
    const facts = await Promise.all(absentIps.map((ip) => agents.facts(ip)));
    const starting = absentIps.filter((_ip, at) => facts[at]?.glusterStarts);
    if (starting.length > 0)
      logProgress(`Waiting for the agent on ${starting.join(', ')} to start glusterd …`);
    return starting.length === 0;
  };
  await waitAWhile(areStarted, { clock, timeoutMs: timeoutsMs.peerJoin });
}

/** Waits for nodes that took themselves for removed. Each returns once other agents report that it is a member. */
async function awaitReturns(
  { machine: { agents, clock, pool }, log }: Context,
  nodes: readonly Ip[],
) {
  const peers = await pool.peers().catch(() => []);
  const claims = await answersOf(
    nodes.filter((ip) => isMember(peers, ip)),
    agents.plainFacts,
  );
  const absentIps = [...claims].flatMap(([ip, { unverified }]) =>
    unverified.outlived ? [ip] : [],
  );
  if (absentIps.length === 0) return;
  log(`Waiting for ${absentIps.join(', ')} to return to the cluster …`);
  const areBack = async () => (await statusOfAll(absentIps, agents)).size === absentIps.length;
  await waitAWhile(areBack, { clock, timeoutMs: timeoutsMs.peerJoin });
}

/** The command ends when clients get the certificate and the repository. */
async function printWhenServed(
  { machine, log, print }: Context,
  desired: Desired,
  steps: number,
  certificateProblem: string | null,
) {
  if (certificateProblem !== null) log(`! ${certificateProblem}`);
  await awaitCertificate(desired.nodes, machine);
  if (desired.settings.publication) {
    const problem = certificateProblem !== null && { certificateProblem };
    return print({ event: 'finished', ok: true, steps, ...problem }, mirrorSummary(desired, steps));
  }
  const servingProblem = await awaitRepository(desired, machine, log);
  if (servingProblem !== null) log(`! ${servingProblem}`);
  const progress = await readSetupProgress(desired, machine);
  const requests = await readRequests(machine.files);
  const result = {
    event: 'finished',
    ok: true,
    steps,
    ...(desired.settings.drained && { drained: desired.settings.drained }),
    ...(requests && { requests }),
    ...(progress.ca && { ca: progress.ca }),
    ...(certificateProblem !== null && { certificateProblem }),
    ...(servingProblem !== null && { servingProblem }),
  };
  print(result, summaryText({ desired, done: steps, ...progress, requests }));
}

async function requestedCluster(context: Context, draft?: Draft) {
  const { machine, options } = context;
  const slaveTimeoutSeconds = parseSeconds('--wait-slaves', options.waitSlaves ?? '600');
  const { settings: current } = await currentSettings(machine);
  const { slaveIps, advertise } = options;
  const addresses = machine.addresses();
  const slavesFromOption = slaveIps === undefined ? null : parseSlaveIps(slaveIps, addresses);
  const currentNodes = current?.nodes ?? [];
  const serviceAddresses = machine.network.serviceAddresses();
  refuseServiceAddress([advertise ?? [], slavesFromOption ?? []].flat(), serviceAddresses);
  // If this server has several addresses, the kernel may choose another one than the cluster uses.
  const selfFor = (others: readonly Ip[], named: readonly Ip[] = []): Promise<Ip> =>
    ownClusterAddress(
      advertise ?? ownListed([named, currentNodes], addresses),
      others.find((ip) => !addresses.includes(ip)),
      addresses,
      machine.network,
    );
  const listedNodes = slavesFromOption && [await selfFor(slavesFromOption), ...slavesFromOption];
  const requested = await requestedSettings(context, current, listedNodes, draft);
  const { services, given, restarts, text } = requested;
  refuseServiceAddress(requested.nodes ?? [], serviceAddresses);
  const slaves = otherNodes(requested.nodes, addresses);
  const self = await selfFor(slaves ?? currentNodes, requested.nodes ?? []);
  const nodes = clusterNodes(self, slaves, current?.nodes ?? null);
  requireSameKind(services, current, nodes.length, machine);
  requireOneFamily(nodes);
  requireQuorum(nodes, services.storage);
  const release = await machine.release();
  if (current !== null && current.release !== release.release)
    await refuseOtherKrill(context, release);
  // A wrong file is reported before any wait.
  await knownJoinSecrets(context);
  const stopped = current?.stopped ?? (draft?.awaitsData ? true : undefined);
  const drained = current?.drained?.filter((ip) => nodes.includes(ip)) ?? [];
  const version = current === null ? defaultsVersion : current.defaultsVersion;
  const settings = {
    ...services,
    ...(await mirrorFiles(services, machine)),
    nodes,
    ...(stopped && { stopped }),
    ...(drained.length > 0 && { drained }),
    ...(restarts && { restarts }),
    ...(version !== undefined && { defaultsVersion: version }),
  };
  const extraInputs = {
    ...given,
    ...(text !== null && { configuration: new Secret(text) }),
  };
  const desired = desiredCluster(settings, release, { self, slaveTimeoutSeconds, ...extraInputs });
  // The settings of a backup were applied in its cluster, and must not stop its restore.
  const applied = draft?.awaitsData ? settings : current;
  const risks = await refuseNewRisks(desired, applied, machine.files);
  // A variable may have replaced the remote of a backup, so that one is read from the draft.
  const formerSettings = draft?.awaitsData ? parseConfiguration({ file: draft }) : current;
  const uploads = await refuseNewCleartext(
    services.backup.remote,
    formerSettings?.backup.remote,
    machine.offSite,
  );
  const logins = {
    ...(await configuredPasswords(desired, current, machine.files)),
    allowsRevoked: options.allowRevoked === true,
  };
  return { desired: { ...desired, ...logins }, warnings: [...risks, ...uploads] };
}

/** Another Krill converts the data for good. `upgrade` asks before that, and makes a backup. */
async function refuseOtherKrill({ machine }: Context, { krillVersion }: Release): Promise<void> {
  const current = await machine.krillData.version().catch(() => null);
  if (current === null || current === krillVersion) return;
  throw new UserError(
    `the installed release has Krill ${krillVersion}, and the data is from ${current}`,
    {
      hint: 'run "krillmanager upgrade" first: it makes a backup',
    },
  );
}
