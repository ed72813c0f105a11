import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ClusterSettings,
  type Fault,
  type HeldUpdate,
  krillPortOf,
  manifestWarningMs,
  type NodeStatus,
  ownAddress,
  paths,
} from '@krillmanager/core';
import type { ContextOf } from '@krillmanager/host';
import type { Machine } from '@krillmanager/node/machine';
import {
  readCaReport,
  readHeldUpdate,
  readKrillRefusal,
  readKrillStart,
  readKrillTroubles,
  readRsyncVersion,
} from '@krillmanager/node/read-reports';
import { tcpAnswers } from '@krillmanager/node/tcp-answers';
import { isStuck, type Tick } from '../reconcile/loop.ts';
import { nodeStatus, nodesRead } from './node-status.ts';
import { readAgeing } from './read-ageing.ts';
import { type ServedContent, servedContent, servedFrontDoor } from './served-content.ts';
import type { StatusSources } from './status-sources.ts';

const nothingServed: ServedContent = {
  session: null,
  serial: null,
  httpProblem: 'nothing is served yet',
  certificateProblem: null,
  rsyncProblem: null,
};

/** What the agent already knows. */
interface Found
  extends Pick<
    StatusSources,
    | 'release'
    | 'doing'
    | 'storage'
    | 'foreign'
    | 'renewAtMs'
    | 'copyCount'
    | 'swarmDrained'
    | 'fields'
  > {
  readonly tick: Tick;
  /** What the agents add to krillsync's report of a held update. */
  readonly hold: Partial<HeldUpdate>;
  readonly contextOf: ContextOf;
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
}

/** The agent's own findings, and the current answers of Docker, NGINX, rsyncd and Krill. */
export async function statusNow(machine: Machine, found: Found): Promise<NodeStatus> {
  const { view } = found.tick;
  const { settings, serving } = view.memory;
  const self = ownAddress(settings?.nodes ?? [], view.addresses);
  const serves = (serving?.spec.containers.length ?? 0) > 0 && settings !== null;
  const answers = view.mount.mounted && view.mount.answering;
  const now = machine.clock.now();
  const [content, krillAnswers, krillRefusal, krillStart, troubles, judged, ...rest] =
    await Promise.all([
      serves ? lookAtContent(machine, settings, found.contextOf) : nothingServed,
      self === null || settings === null ? false : tcpAnswers(self, krillPortOf(settings)),
      readKrillRefusal(now),
      readKrillStart(now),
      readKrillTroubles(now),
      readCaReport(now),
      serves ? readHeldUpdate() : null,
      serves
        ? readAgeing(now, undefined, manifestWarningMs(settings), view.role === 'mirror')
        : undefined,
      allContainers(machine),
      answers ? machine.mount.copies() : undefined,
      serves ? readRsyncVersion() : null,
      // A disk that fails may never answer.
      Promise.race([machine.brick.report(), sleep(dockerMs, undefined, { ref: false })]),
    ]);
  const [held, ageing, containers, copies, rsync, brick] = rest;
  const status = nodeStatus({
    ...found,
    faults: [...found.faults, ...troubles.faults, ...judged.faults],
    notes: [...found.notes, ...troubles.notes, ...judged.notes],
    stuck: isStuck(found.tick),
    view: { ...view, containers },
    content,
    krillAnswers,
    krillRefusal,
    krillStart,
    held: held && { ...held, ...found.hold },
    ageing,
    copies,
    // A removed copy stays on its disk.
    brick: found.storage === 'client' ? null : brick,
  });
  const { ca } = judged;
  return {
    ...status,
    hostname: hostname(),
    rsync,
    ...(ca && { ca }),
    ...(troubles.damage !== undefined && { krillDamage: troubles.damage }),
    ...nodesRead(view, machine.clock.now()),
  };
}

/** If Docker hangs, the status must report that in time, not wait for it. */
const dockerMs = 4000;

/** The serving stack and the containers that Swarm runs here; null if Docker does not answer. */
function allContainers({ containers }: Machine): Promise<Tick['view']['containers']> {
  const all = Promise.all([containers.list(), containers.singletons()]);
  const listed = all.then(
    (both) => both.flat(),
    () => null,
  );
  return Promise.race([listed, sleep(dockerMs, null, { ref: false })]);
}

async function lookAtContent(
  { local }: Machine,
  { ports, krill, domains, uris, rsync }: ClusterSettings,
  contextOf: ContextOf,
): Promise<ServedContent> {
  // NGINX's certificate is verified by the cluster's authority, or is itself trusted.
  const files = ['authority.pem', 'server.pem'];
  const found = await Promise.all(files.map((name) => local.read(`${paths.serving}/tls/${name}`)));
  const ca = found.filter((text) => text !== null).join('\n');
  const trust = contextOf(ca === '' ? {} : { ca, allowPartialTrustChain: true });
  return krill.mode === 'third-party'
    ? servedFrontDoor(domains.krill, trust, ports)
    : servedContent(domains.rrdp, trust, ports, { uris, rsync });
}
