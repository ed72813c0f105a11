import { filterNodes, type Ip, type Secret, UserError } from '@krillmanager/core';
import { readJoinSecrets } from '@krillmanager/host';
import { joinSecretHint, provenSecret, UnprovenSecret } from '@krillmanager/plan';
import { askSecret, isTerminal } from '../ask.ts';
import type { Context } from './context.ts';

/** Kept for the whole process, because the wizard runs `init` again after each change of an answer. */
const pastedSecrets: Secret[] = [];

/** Each slave proves which of them is its own, so their order does not matter. */
export const knownJoinSecrets = async ({
  machine,
  options,
}: Context): Promise<readonly Secret[]> => [
  ...(options.joinSecretFile === undefined
    ? []
    : await readJoinSecrets(options.joinSecretFile, machine.readSecretFile)),
  ...pastedSecrets,
];

const mayAsk = ({ options }: Context): boolean =>
  isTerminal() && options.input !== false && !options.json;

/** @throws UserError if this command can get no secret, so that it need not wait for these servers */
export function requireSecretSource(context: Context, newServers: readonly string[]): void {
  if (mayAsk(context) || context.options.joinSecretFile !== undefined) return;
  throw new UserError(`to add ${newServers.join(', ')}, this command needs a join secret`, {
    hint: joinSecretHint,
  });
}

/**
 * Asks for the missing secrets, unless the servers have other problems, too.
 * @returns whether it has asked
 */
export async function askJoinSecrets(
  context: Context,
  findings: readonly UserError[],
): Promise<boolean> {
  const unproven = findings.filter((finding) => finding instanceof UnprovenSecret);
  if (unproven.length === 0 || unproven.length < findings.length || !mayAsk(context)) return false;
  await askSecretsOf(
    context,
    unproven.map(({ node }) => node),
  );
  return true;
}

/** Those of the servers that wait for a master, and whose secret this command lacks. */
export async function findUnproven(context: Context, nodes: readonly Ip[]): Promise<readonly Ip[]> {
  const { agents, seal } = context.machine;
  const secrets = await knownJoinSecrets(context);
  return filterNodes(nodes, async (node) => {
    const facts = (await agents.plainFacts(node))?.unverified;
    const isWaiting = facts?.recruit !== undefined && facts.cluster === null;
    return isWaiting && provenSecret(facts, secrets, seal) === undefined;
  });
}

export async function askSecretsOf({ machine }: Context, nodes: readonly Ip[]): Promise<void> {
  const { agents, seal } = machine;
  for (const node of nodes) {
    // Asked each time, because the operator may have run the slave's command again meanwhile.
    const problemWith = async (secrets: readonly Secret[]): Promise<string | null> => {
      const facts = (await agents.plainFacts(node))?.unverified;
      if (facts === undefined) return `${node} does not answer any more`;
      if (provenSecret(facts, secrets, seal)) return null;
      return `that is the wrong secret: ${node} has another one. "krillmanager --slave=1 init" there prints it again`;
    };
    // Slaves with the same file have the same secret.
    if ((await problemWith(pastedSecrets)) === null) continue;
    pastedSecrets.push(
      await askSecret(`Join secret of ${node}:`, (secret) => problemWith([secret])),
    );
  }
}
