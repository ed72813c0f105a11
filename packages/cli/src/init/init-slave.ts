import { type RecruitTerms, readTerms, writeTerms } from '@krillmanager/agent/machine/recruitment';
import {
  type Agents,
  agentUnit,
  type Clock,
  exitCodes,
  type HostFiles,
  type Ip,
  isIp,
  isNodeAddress,
  membersOnly,
  parseIp,
  UserError,
  until,
  usageError,
} from '@krillmanager/core';
import {
  type FirewallRecord,
  type FirewallScope,
  forgetFirewallRecord,
  localStore,
  readFirewallRecord,
  readJoinSecret,
  writeFirewallRecord,
} from '@krillmanager/host';
import { startAgent } from '@krillmanager/plan';
import type { Options } from '../given-options.ts';
import type { Context } from '../run/context.ts';
import { requireRole } from '../run/require-role.ts';
import { parseSeconds } from './parse-options.ts';

interface SlaveTerms extends RecruitTerms {
  /** How long to wait for membership. Null: do not wait. */
  readonly waitSeconds: number | null;
}

/** Makes this server ready to join a cluster: its agent runs, now and after every boot. */
export async function initSlave(context: Context): Promise<number> {
  const { machine, options, say, print } = context;
  const terms = await termsOf(options);
  requireRole(machine, membersOnly, '--slave=1 init', 'run "krillmanager leave" first');
  const store = localStore(machine.local);
  const { outlived, settings } = await store.recall();
  if (settings !== null) return stayMember(context, terms, settings.nodes);
  // The release contains the agent. If it is missing, nothing is changed.
  await machine.release();
  if (outlived && (terms.master !== null || terms.secret !== null)) {
    throw new UserError('this server still has the files and keys of its former cluster', {
      hint: 'to add it as a new server, run "krillmanager leave" first',
    });
  }
  if (options.dryRun) {
    const steps = outlived ? returnSteps : stepsOf(terms, await isClosedToOthers(machine.local));
    const plan = { version: 1, steps: steps.map(([kind]) => ({ kind })) };
    print(plan, steps.map(([, line]) => `${line}\n`).join(''));
    return exitCodes.ok;
  }
  // A returning node keeps its keys for GlusterFS, and its firewall.
  await (outlived ? store.resume() : prepareEnrolment(machine, terms));
  await startAgent(machine, parseIp('127.0.0.1'), 'of this server');
  print({ initialized: true }, 'Slave initialized\n');
  const warning = outlived ? returning : terms.secret === null && withoutSecret(terms);
  if (warning && !options.json) say(warning);
  return finish(context, terms);
}

async function finish(
  { machine, options, say, print }: Context,
  terms: SlaveTerms,
): Promise<number> {
  if (terms.waitSeconds === null) return exitCodes.ok;
  if (!options.json) say('Waiting for the master to add this server …');
  await awaitMembership(machine, terms.waitSeconds);
  print({ member: true }, 'Member of the cluster\n');
  return exitCodes.ok;
}

async function prepareEnrolment(machine: Context['machine'], terms: SlaveTerms): Promise<void> {
  const firewall = { local: machine.local, apply: machine.network.openPorts };
  await (terms.master === null ? openAgain(firewall) : closeToOthers(terms.master, firewall));
  await writeTerms(machine.local, terms);
  await machine.storageTls.close();
}

const returnSteps = [
  ['cluster.return', 'return to the former cluster, if it still lists this server'],
] as const;

const returning =
  '! It returns to its former cluster, if that still lists it. To add it as a new server, run "krillmanager leave" first.';

const withoutSecret = ({ master }: SlaveTerms): string =>
  `! It has no join secret, so it obeys ${master === null ? 'the first master that reaches it' : `whoever can send from ${master}`}. That master runs programs here as root.\n  Unless you trust the network between the servers, run this again with --join-secret-file.`;

const termsOf = async ({ master, joinSecretFile, wait }: Options): Promise<SlaveTerms> => ({
  master: master === undefined ? null : parseMaster(master),
  secret: joinSecretFile === undefined ? null : await readJoinSecret(joinSecretFile),
  waitSeconds: wait === undefined ? null : parseSeconds('--wait', wait),
});

/** @throws UserError (usage) if the text is not the address of another server. */
export function parseMaster(text: string): Ip {
  if (isNodeAddress(text)) return parseIp(text);
  const what = isIp(text) ? 'the address of a server' : 'an address';
  throw usageError(
    `--master: "${text}" is not ${what}`,
    'write the address by which the master reaches this server: --master=10.0.0.1',
  );
}

function stepsOf({ master, secret }: SlaveTerms, closed: boolean) {
  const steps: (readonly [kind: string, what: string])[] = [];
  if (master !== null) {
    steps.push(['firewall.open', `open the ports of the cluster to ${master} only`]);
  } else if (closed) {
    steps.push(['firewall.open', 'open the ports of the cluster as before --master was given']);
  }
  if (master !== null || secret !== null) {
    steps.push(['recruit.terms', 'save which master and join secret this server accepts']);
  }
  return [...steps, ['agent.enable', `start ${agentUnit}`] as const];
}

/**
 * Changes nothing, because the master's list decides which nodes belong to the cluster.
 * @throws UserError if the options describe another cluster
 */
async function stayMember(
  context: Context,
  terms: SlaveTerms,
  nodes: readonly Ip[],
): Promise<number> {
  const { machine, options, print } = context;
  const membership = `already a member of a cluster (${nodes.join(', ')})`;
  const differences = await differencesOf(terms, nodes, machine);
  if (differences.length > 0) {
    throw new UserError(`this server is ${membership}, but ${differences.join(', and ')}`, {
      hint: 'nothing was changed. If "krillmanager status" shows the right cluster, correct or omit the option: a member does not need it',
    });
  }
  if (options.dryRun) {
    print({ version: 1, steps: [] }, 'nothing to do\n');
    return exitCodes.ok;
  }
  print({ initialized: true, member: true }, `Slave initialized: it is ${membership}\n`);
  return finish(context, terms);
}

/** An option that is left out agrees. Any other node counts as the master, which has no lasting role. */
async function differencesOf(
  { master, secret }: SlaveTerms,
  nodes: readonly Ip[],
  { local, addresses }: Context['machine'],
): Promise<readonly string[]> {
  const joined = await readTerms(local);
  const others = nodes.filter((ip) => !addresses().includes(ip));
  const differences: string[] = [];
  // Otherwise a server that has formed a cluster by mistake would seem to wait for a master.
  if (joined === null && others[0] !== nodes[0])
    differences.push('it is its master, and never ran with --slave');
  if (master !== null && !others.includes(master))
    differences.push(`--master=${master} is none of its other nodes`);
  if (secret !== null && secret.reveal() !== joined?.secret?.reveal()) {
    const how = joined?.secret ? 'with another secret than that of' : 'without';
    differences.push(`it has joined ${how} --join-secret-file`);
  }
  return differences;
}

/** @throws UserError (exit 5) if no master takes this server in within the time */
export async function awaitMembership(
  { clock, agents }: { readonly clock: Clock; readonly agents: Pick<Agents, 'status'> },
  seconds: number,
): Promise<void> {
  const isMember = async (): Promise<boolean> =>
    (await agents.status(parseIp('127.0.0.1')))?.serving.healthy === true;
  await until(isMember, {
    clock,
    timeoutMs: seconds * 1000,
    everyMs: 1000,
    what: 'the master to add this server',
    hint: 'run "krillmanager init" on the master, with this server in the list',
  });
}

export interface SlavePorts {
  readonly local: HostFiles;
  /**
   * @param scope null: remove our rules; @param gone former peers, to remove from firewalld and ufw
   */
  readonly apply: (scope: FirewallScope | null, gone: readonly Ip[]) => Promise<void>;
}

/** Opens the cluster's ports to the master only, and remembers the previous rules. */
export async function closeToOthers(master: Ip, { local, apply }: SlavePorts): Promise<void> {
  const present = await readFirewallRecord(local);
  const before = present?.before === undefined ? present : present.before;
  await apply(
    [master],
    peersOf(present).filter((ip) => ip !== master),
  );
  await writeFirewallRecord(local, { scope: [master], keepOpen: false, before });
}

export const isClosedToOthers = async (local: HostFiles): Promise<boolean> =>
  (await readFirewallRecord(local))?.before !== undefined;

/** Restores the ports as they were before a master was named. */
export async function openAgain({ local, apply }: SlavePorts): Promise<void> {
  const present = await readFirewallRecord(local);
  const before = present?.before;
  if (before === undefined) return;
  // The record comes first, because a running agent applies it.
  if (before === null) await forgetFirewallRecord(local);
  else await writeFirewallRecord(local, before);
  const scope = before?.scope ?? null;
  await apply(
    scope,
    peersOf(present).filter((ip) => !peersOf(before).includes(ip)),
  );
}

const peersOf = (record: FirewallRecord | null): readonly Ip[] =>
  record === null || record.scope === 'world' ? [] : record.scope;
