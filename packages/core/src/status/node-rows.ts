import type { Ip } from '../base/ip.ts';
import { describeFault, type Fault, fault } from '../faults/fault.ts';
import { isSyncing, replicaState } from './copy-state.ts';
import type { Answers, NodeStatus } from './node-status.ts';
import { releaseFaults } from './release-differs.ts';

/**
 * The rows of `status`: one for each node, with the faults that show only beside the other nodes.
 * @param all with the answers of servers that belong to another cluster
 * @param agent the node whose agent asks. It runs, even if its answer is missing
 */
export function nodeRows(own: NodeStatus, all: Answers, agent: Ip | null) {
  const answers = answersOfCluster(own, all);
  const rowOf = (ip: Ip) => {
    const status = all.get(ip);
    if (status !== undefined) return nodeRow(status, own, answers);
    return isSpared(ip, own, all) ? spared : silentRow([ip === agent ? nodeHangs : nodeDown]);
  };
  return own.nodes.map((ip, at) => ({
    ip,
    role: roleAt(own, at),
    ...rowOf(ip),
    /** Whether its copy of the volume is good; null if it has none. */
    copy: replicaState(ip, answers),
    ...(isSyncing(ip, answers) && { syncing: true }),
  }));
}

/** Whether a node is drained and does not answer. The operator may have switched it off, so that is no fault. */
export const isSpared = (ip: Ip, own: NodeStatus, all: Answers): boolean =>
  !all.has(ip) && own.drainedNodes?.includes(ip) === true;

export const answersOfCluster = (own: NodeStatus, all: Answers): Answers =>
  new Map([...all].filter(([, status]) => isOurs(own, status)));

const roleAt = ({ origins }: NodeStatus, at: number): 'mirror' | 'master' | 'slave' =>
  origins ? 'mirror' : at === 0 ? 'master' : 'slave';

const nodeDown = fault(
  'node-down',
  'its agent does not answer',
  'see whether the server is up and has a network. There, run "systemctl status krillmanager-agent"',
);
const nodeHangs = fault(
  'node-hangs',
  'its own state is unknown: Docker or the volume has not answered for a while',
  'see "krillmanager logs agent"',
);

const silentRow = (faults: readonly Fault[], notes: readonly string[] = []) =>
  ({
    online: false,
    storage: 'down',
    swarm: 'down',
    session: null,
    serial: null,
    problems: faults.map(describeFault),
    release: null,
    notes,
    faults,
  }) as const;

/** The row of a drained node that is off. If the cluster cannot do without it, the other nodes report faults. */
const spared = silentRow([], ['drained: it may be off']);

function nodeRow(status: NodeStatus, own: NodeStatus, answers: Answers) {
  const { storage, swarm, session, serial, release, krillStart, notes = [] } = status;
  const compared = compareNode(own, status, answers);
  return {
    online: true,
    storage,
    swarm,
    session,
    serial,
    problems: [...status.problems, ...compared.map(describeFault)],
    release,
    /** Useful information that is no problem. */
    notes: krillStart === undefined ? notes : [krillStart, ...notes],
    faults: [...status.faults, ...compared],
  };
}

/** A server may answer at an address of this cluster but belong to another cluster. */
const isOurs = (own: NodeStatus, { cluster }: NodeStatus): boolean =>
  cluster === null || (cluster.id === own.cluster?.id && cluster.epoch === own.cluster.epoch);

/** A fault of a node that shows only in comparison with the others. */
function compareNode(own: NodeStatus, status: NodeStatus, answers: Answers): readonly Fault[] {
  if (!isOurs(own, status)) {
    const { id, epoch } = status.cluster ?? {};
    const what = `this server belongs to another cluster (${id}, epoch ${epoch}) than the server on which you run this command`;
    return [
      fault(
        'node-foreign',
        what,
        'run "krillmanager status" there, too: the outdated server says what to do',
      ),
    ];
  }
  if (status.serving.hash === null && !own.stopped && own.serving.hash !== null) {
    const what = `this server is not a complete node yet (${status.doing})`;
    return [
      fault(
        'node-unfinished',
        what,
        'unless "init" still runs, run "krillmanager init" on a manager',
      ),
    ];
  }
  return releaseFaults(status, own, answers);
}
