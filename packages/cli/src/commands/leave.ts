import {
  answersOf,
  exitCodes,
  type Ip,
  isUnverified,
  ownAddress,
  type PeerQueries,
  paths,
  UserError,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { withRemedy } from '@krillmanager/plan';
import {
  brickLeftNote,
  confirmationFor,
  confirmationOnMirror,
  leaveSteps,
  poolExit,
  staysInPool,
} from '../leave/leave-steps.ts';
import type { Context } from '../run/context.ts';
import { takeLocalLock } from '../run/take-lock.ts';

/** Takes this server out of its cluster and its Swarm, even if it has joined only in part. */
export async function leaveCommand(context: Context): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager leave');
  const { settings, outlived } = await localStore(machine.local).load();
  const nodes = settings?.nodes ?? [];
  const self = ownAddress(nodes, machine.addresses());
  if (options.force !== true && self !== null) {
    await requireUnwanted({ self, nodes }, machine.peers);
  }
  // "Outlived": the cluster went on without this server. Two such servers keep their old volume up for each other.
  // If the agent has blocked Krill for that reason, --force confirms that this server is outlived.
  const isPresumedOutlived =
    options.force === true && (await machine.local.read(paths.krillBlocked)) !== null;
  const exit = await poolExit(machine, outlived ?? isPresumedOutlived);
  const hasBrick = !['absent', 'empty'].includes(await machine.storage.brickState());
  const steps = leaveSteps(machine, exit);
  // Repeats what is left to do, because --yes skips the question that mentions it.
  const warnIfStillInPool = (): void =>
    staysInPool(exit) ? log(`! ${exit.explanation}`) : undefined;
  if (options.dryRun) {
    const plan = { version: 1, steps: steps.map(({ kind }) => ({ kind })) };
    print(plan, steps.map(({ what }) => `${what}\n`).join(''));
    warnIfStillInPool();
    return exitCodes.ok;
  }
  await context.confirm(
    machine.role === 'mirror' ? confirmationOnMirror : confirmationFor(self, exit, hasBrick),
  );
  const lock = await takeLocalLock('krillmanager leave', machine);
  try {
    for (const { what, run } of steps) {
      if (!options.json) log(`${what} …`);
      await run().catch((cause: unknown) => {
        throw withRemedy(what, cause);
      });
    }
  } finally {
    await lock.release();
  }
  const left = 'This server belongs to no cluster any more.\n';
  print({ left: true }, hasBrick && !staysInPool(exit) ? `${left}${brickLeftNote}` : left);
  warnIfStillInPool();
  return exitCodes.ok;
}

/** @throws UserError if another node in the stored settings lists this one, or if none answers. */
export async function requireUnwanted(
  { self, nodes }: { readonly self: Ip; readonly nodes: readonly Ip[] },
  peers: Pick<PeerQueries, 'membership'>,
): Promise<void> {
  if (!nodes.includes(self)) return;
  const others = nodes.filter((ip) => ip !== self);
  const answers = await answersOf(others, async (ip) => {
    const answer = await peers.membership(ip);
    return answer && isUnverified(answer) ? null : answer;
  });
  const listers = others.filter((ip) => answers.get(ip)?.nodes.includes(self));
  if (listers.length > 0) {
    throw new UserError(`${listers.join(', ')} still have ${self} in their list of nodes`, {
      hint: 'run "krillmanager init" without this server in the list on a manager first. Only to dissolve the whole cluster, run "krillmanager backup", and then use --force',
    });
  }
  if (others.length === 0 || answers.size > 0) return;
  throw new UserError(`no other node answers, so ${self} may still be a node of the cluster`, {
    hint: 'run "krillmanager status" on another node. If they are lost, this server may have the last copy of Krill\'s keys: "krillmanager recover" continues from it. Use --force only after "krillmanager backup"',
  });
}
