import { until } from '../../execute/until.ts';
import type { Ip } from '../../model/ip.ts';
import type { NodeStatus } from '../../model/node-status.ts';
import { krillsyncUid, onVolume } from '../../paths.ts';
import { timeoutsMs } from '../../policy.ts';
import { rootOnly } from '../../ports/files.ts';
import type { Handlers, StepContext } from '../step.ts';

export type ServingStep = Readonly<
  /** For nodes that serve nothing: all at once, because no service is interrupted. */
  | { kind: 'serving.assign'; nodes: readonly Ip[]; hash: string }
  /** For nodes that do not answer. They apply it when they are back; no step waits for them. */
  | { kind: 'serving.leaveWord'; nodes: readonly Ip[]; hash: string }
  /** For a node that serves another specification. The next node follows when this one serves. */
  | ({ kind: 'serving.roll' } & Served)
  /** For a node that already has its specification, or that serves nothing. */
  | ({ kind: 'serving.await' } & Served)
>;

interface Served {
  readonly node: Ip;
  readonly hash: string;
  readonly stopped?: true;
}

const krillsyncs = { mode: 0o755, uid: krillsyncUid, gid: krillsyncUid } as const;

export const servingHandlers: Handlers<ServingStep> = {
  'serving.assign': {
    describe: ({ nodes }) => `let ${nodes.join(', ')} begin to serve RRDP and rsync`,
    apply: assignAll,
  },
  'serving.leaveWord': {
    describe: ({ nodes }) =>
      `record the change on the volume for ${nodes.join(', ')}: no answer now, the change is applied after recovery`,
    apply: assignAll,
  },
  'serving.roll': { describe: serveInWords, apply: serve },
  'serving.await': { describe: serveInWords, apply: serve, beside: ['serving.await'] },
};

function serveInWords({ node, stopped }: Served): string {
  return stopped ? `stop serving on ${node}` : `serve RRDP and rsync on ${node}`;
}

async function serve({ node, hash, stopped }: Served, context: StepContext): Promise<void> {
  const { ports, progress } = context;
  const { agents, clock } = ports;
  await assign(node, hash, context);
  const isReady = async (): Promise<boolean> => {
    const status = await agents.status(node);
    // A mirror waits for its origin, which may be wrong.
    const idle = status?.origins && status.faults?.find(({ code }) => code === 'nothing-new');
    progress(idle ? idle.what : status?.doing);
    return status !== null && serves(status, hash);
  };
  await until(isReady, {
    clock,
    timeoutMs: timeoutsMs.servingHealthy,
    what: stopped ? `${node} to stop serving` : `${node} to serve with the new settings`,
    hint: `see "krillmanager status", and "docker ps" on ${node}; its port 9654 must be open to this server`,
  });
}

async function assignAll(
  { nodes, hash }: { readonly nodes: readonly Ip[]; readonly hash: string },
  context: StepContext,
): Promise<void> {
  await Promise.all(nodes.map((node) => assign(node, hash, context)));
}

async function assign(node: Ip, hash: string, { ports, desired }: StepContext): Promise<void> {
  await ports.files.directory(onVolume.barrier, krillsyncs);
  const wanted = JSON.stringify({ hash, spec: desired.serving });
  await ports.files.write(onVolume.wanted(node), wanted, rootOnly);
}

/** The node runs the desired specification, is healthy, and has content. */
export const serves = (status: NodeStatus, hash: string): boolean =>
  status.serving.hash === hash && status.serving.healthy;
