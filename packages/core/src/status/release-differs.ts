import { type Fault, fault } from '../faults/fault.ts';
import type { Answers, NodeStatus } from './node-status.ts';
import { isRollbackTo } from './release-change.ts';

/** The fault of a node whose release is not the usual one. */
export function releaseFaults(
  status: NodeStatus,
  own: NodeStatus,
  answers: Answers,
): readonly Fault[] {
  const usual = usualRelease(own, answers);
  if (status.release === usual) return [];
  const what = `it has release ${status.release}, and the other servers have ${usual}`;
  const others = [...answers.values()].filter(({ release }) => release === usual);
  // The services change only after all nodes that take part have installed the release.
  const isLeftOut = others.some(({ serving }) => serving.hash !== status.serving.hash);
  return [fault('release-differs', what, adviceFor(status, usual, others, isLeftOut))];
}

/** The release of most nodes. If two are equally frequent, that of the node listed first. */
function usualRelease({ nodes, release: own }: NodeStatus, answers: Answers): string {
  const releases = nodes.flatMap((ip) => answers.get(ip)?.release ?? []);
  const countOf = (release: string) => releases.filter((each) => each === release).length;
  return releases.toSorted((a, b) => countOf(b) - countOf(a))[0] ?? own;
}

function adviceFor(
  { installation }: NodeStatus,
  usual: string,
  others: readonly NodeStatus[],
  isLeftOut: boolean,
): string {
  if (installation?.by !== 'archive')
    return 'install the same release on all servers, then run "krillmanager upgrade" on a manager';
  const haveRolledBack = others.every((each) => isRollbackTo(usual, each.installation));
  const command =
    haveRolledBack && installation.previous === usual
      ? 'run "krillmanager upgrade --rollback" on another manager'
      : `run "krillmanager upgrade FILE" on another manager, with the archive of ${usual}`;
  return isLeftOut ? command : `if an upgrade was interrupted, run it again. Otherwise ${command}`;
}
