import {
  type Agents,
  agentUnit,
  type Clock,
  exitCodes,
  type Ip,
  isIp,
  isNodeAddress,
  membersOnly,
  parseIp,
  Secret,
  UserError,
  until,
  usageError,
} from '@krillmanager/core';
import { localStore, readJoinSecrets } from '@krillmanager/host';
import {
  type EnrolmentTerms,
  readTerms,
  writeTerms,
} from '@krillmanager/machine/enrolment/enrolment-terms';
import { startAgent } from '@krillmanager/plan';
import type { Context } from '../run/context.ts';
import { requireRole } from '../run/require-role.ts';
import { parseSeconds } from './parse-options.ts';

interface SlaveTerms extends EnrolmentTerms {
  /** How long to wait for membership. Null: do not wait. */
  readonly waitSeconds: number | null;
}

/** Makes this server ready to join a cluster: its agent runs, now and after every boot. */
export async function initSlave(context: Context): Promise<number> {
  const { machine, options, log, print } = context;
  const terms = await termsOf(context);
  requireRole(machine, membersOnly, '--slave=1 init', 'run "krillmanager leave" first');
  const store = localStore(machine.local);
  // `outlived`: a cluster has removed this server, which still has that cluster's files and keys.
  const { outlived, cluster, settings } = await store.load();
  if (cluster !== null && settings !== null) return stayMember(context, terms, settings.nodes);
  // The release contains the agent. If it is missing, nothing is changed.
  await machine.release();
  if (outlived && (terms.master !== null || terms.secret !== null)) {
    throw new UserError('this server still has the files and keys of its former cluster', {
      hint: 'to add it as a new server, run "krillmanager leave" first',
    });
  }
  if (options.dryRun) {
    const steps = outlived ? returnSteps : waitingSteps.slice(terms.master === null ? 1 : 0);
    const plan = { version: 1, steps: steps.map(([kind]) => ({ kind })) };
    print(plan, steps.map(([, line]) => `${line}\n`).join(''));
    return exitCodes.ok;
  }
  if (outlived) await store.resume();
  // A returning node keeps its keys for GlusterFS, and needs no secret.
  const isReturning = (await store.load()).cluster !== null;
  const joinSecret = isReturning ? undefined : (await prepareEnrolment(machine, terms))?.reveal();
  await startAgent(machine, parseIp('127.0.0.1'), 'of this server');
  print(
    { initialized: true, ...(joinSecret && { joinSecret }) },
    `Slave initialized\n${joinSecret ? `Join secret: ${joinSecret}\n` : ''}`,
  );
  const advice = isReturning ? returnWarning : joinSecret && pasteHint;
  if (advice && !options.json) log(advice);
  return finish(context, terms);
}

async function finish(
  { machine, options, log, print }: Context,
  terms: SlaveTerms,
): Promise<number> {
  if (terms.waitSeconds === null) return exitCodes.ok;
  if (!options.json) log('Waiting for the master to add this server …');
  await awaitMembership(machine, terms.waitSeconds);
  print({ member: true }, 'Member of the cluster\n');
  return exitCodes.ok;
}

/** A join secret has 128 bits, in hex: anybody can read this server's proof of it, and then guess offline. */
const generatedLength = 32;

/** @returns the secret that the operator has yet to learn; null if it comes from a file */
async function prepareEnrolment(
  { local, storageTls, randomToken, admitNodes }: Context['machine'],
  { master, secret }: EnrolmentTerms,
): Promise<Secret | null> {
  if (master !== null) await admitNodes(await localStore(local).enrolled());
  await storageTls.close();
  if (secret !== null) {
    await writeTerms(local, { master, secret });
    return null;
  }
  const formerTerms = await readTerms(local);
  const generatedSecret =
    (formerTerms?.isGenerated && formerTerms.secret) ||
    new Secret(randomToken().reveal().slice(0, generatedLength));
  await writeTerms(local, { master, secret: generatedSecret, isGenerated: true });
  return generatedSecret;
}

const waitingSteps = [
  ['firewall.open', 'close the internal ports until the master has proved the join secret'],
  ['recruit.terms', 'save which master and join secret this server accepts'],
  ['agent.enable', `start ${agentUnit}`],
] as const;

const pasteHint = 'Paste it when "krillmanager init" on the master asks for it.';

const returnSteps = [
  ['cluster.return', 'return to the former cluster, if it still lists this server'],
] as const;

const returnWarning =
  '! It returns to its former cluster, if that still lists it. To add it as a new server, run "krillmanager leave" first.';

const termsOf = async ({
  machine,
  options: { master, joinSecretFile, wait },
}: Context): Promise<SlaveTerms> => ({
  master: master === undefined ? null : parseMaster(master),
  secret: joinSecretFile === undefined ? null : await readOwnSecret(joinSecretFile, machine),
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

async function readOwnSecret(
  file: string,
  { readSecretFile }: Context['machine'],
): Promise<Secret> {
  const [secret, ...others] = await readJoinSecrets(file, readSecretFile);
  if (secret !== undefined && others.length === 0) return secret;
  throw usageError(
    `--join-secret-file: ${file} has ${others.length + 1} secrets`,
    'give a slave a file with only its own secret',
  );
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
  const joinTerms = await readTerms(local);
  const others = nodes.filter((ip) => !addresses().includes(ip));
  const differences: string[] = [];
  // Otherwise a server that has formed a cluster by mistake would seem to wait for a master.
  const isFirstNode = others[0] !== nodes[0];
  if (joinTerms === null && isFirstNode)
    differences.push('it is its master, and never ran with --slave');
  if (master !== null && !others.includes(master))
    differences.push(`--master=${master} is none of its other nodes`);
  if (secret !== null && secret.reveal() !== joinTerms?.secret?.reveal()) {
    const how = joinTerms?.secret ? 'with another secret than that of' : 'without';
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
