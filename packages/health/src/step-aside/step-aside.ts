/**
 * A node that cannot be current steps aside: it refuses clients, so that they ask another node.
 *
 * A node has an *obstacle* if its disk stalls, or if its krillsync fails or is silent. Load and held updates are not
 * obstacles. A node is *impaired* if it has fallen behind with an obstacle, or if its requests fail on a
 * stalled disk. A *substitute* is a peer that is ready, undrained and not impaired.
 *
 * Invariant: a node refuses only while a substitute answers, and it counts as impaired before it asks for
 * one. So two nodes never rely on each other. Nothing here waits for a disk, Docker or the agent's loop.
 */
import {
  type Actions,
  answersOf,
  type ClusterSettings,
  type Fault,
  fault,
  type Ip,
  messageOf,
  minuteMs,
  type RepositoryVersion,
  type ServingReport,
  servedPorts,
  staysCurrent,
} from '@krillmanager/core';
import { admitClientsRules, refuseClientsRules } from '@krillmanager/host';
import { isBehind, type Lag, lagTracker, majorityOfReported } from '../lag/lag.ts';
import type { PeerTable } from '../peer-table.ts';

export const stepAsideEveryMs = 3000;
const maxLagMs = 2 * minuteMs;

export interface StepAsidePorts {
  /** Null unless this node is in a cluster. */
  readonly node: () => { readonly self: Ip; readonly settings: ClusterSettings } | null;
  readonly peerTable: PeerTable;
  readonly isDiskStalled: () => boolean;
  /** Why krillsync cannot take an update; null if it can. */
  readonly syncProblem: () => Promise<string | null>;
  /** This node's state, by real requests to this node's NGINX and rsyncd. */
  readonly askSelf: () => Promise<ServingReport & { readonly answers: boolean }>;
  /** Null unless the answer is authenticated. */
  readonly askPeer: (ip: Ip) => Promise<ServingReport | null>;
  readonly applyRules: (rules: string) => Promise<void>;
  readonly monotonicMs: () => number;
  readonly actions: Actions;
}

export type StepAside = ReturnType<typeof stepAside>;

export function stepAside(ports: StepAsidePorts) {
  const { askSelf, monotonicMs, actions } = ports;
  const trackLag = lagTracker();
  /** Kept while a peer is silent, so that a lossy link does not restart the two minutes. */
  const { substituteVersions } = ports.peerTable;
  /** The peers' versions that this node lacks, oldest first, with the time when each was first seen. */
  let missedVersions: (RepositoryVersion & { readonly seenAtMs: number })[] = [];
  let lag: Lag | null = null;
  let isHanging = false;
  /** Why this node refuses clients; null if it does not. */
  let reason: string | null = null;
  let firewallError: string | null = null;

  const findSubstitutes = async (peers: readonly Ip[]): Promise<readonly ServingReport[]> => {
    const askedAtMs = monotonicMs();
    substituteVersions.nodes = peers;
    const substitutes = [...(await answersOf(peers, ports.askPeer))].filter(
      ([, { isSubstitute }]) => isSubstitute,
    );
    for (const [ip, { version }] of substitutes)
      if (version !== null) substituteVersions.note(ip, version, askedAtMs);
    return substitutes.map(([, report]) => report);
  };

  /**
   * How long ago this node's version was replaced. `lag.forMs` would not do: it restarts when a disk
   * recovers and finishes the update in which it had stalled, however old that is.
   */
  const trackStaleMs = (own: RepositoryVersion, versions: readonly RepositoryVersion[]): number => {
    const nowMs = monotonicMs();
    for (const version of versions) {
      const isNewest = missedVersions.every((missedVersion) => isBehind(missedVersion, version));
      if (isNewest) missedVersions.push({ ...version, seenAtMs: nowMs });
    }
    const isAloneInSession = versions.every(({ session }) => session !== own.session);
    missedVersions = missedVersions.filter(({ session, serial }) =>
      session === own.session ? serial > own.serial : isAloneInSession,
    );
    return nowMs - (missedVersions[0]?.seenAtMs ?? nowMs);
  };

  const findReason = async (peers: readonly Ip[]): Promise<string | null> => {
    const isStalled = ports.isDiskStalled();
    const obstacle = isStalled ? 'its disk stalls' : await ports.syncProblem();
    isHanging &&= isStalled;
    if (lag === null) {
      substituteVersions.nodes = [];
      missedVersions = [];
    }
    if (obstacle === null && lag === null) return null;
    const ownReport = await askSelf();
    // `isHanging` stays set, because some of NGINX's workers may still answer.
    isHanging ||= isStalled && !ownReport.answers;
    const substitutes = await findSubstitutes(peers);
    const versions = peers.flatMap((ip) => substituteVersions.of(ip)?.value ?? []);
    lag = trackLag(ownReport.version, versions, { rule: majorityOfReported, nowMs: monotonicMs() });
    const staleMs = lag === null ? 0 : trackStaleMs(lag.own, versions);
    if (isHanging) return substitutes.length > 0 ? 'its requests hang on a stalled disk' : null;
    const hasNewerPeer = substitutes.some(
      ({ version }) => version && lag && isBehind(lag.own, version),
    );
    if (staleMs < maxLagMs || !hasNewerPeer) return null;
    // Once the obstacle is gone, it still has to catch up.
    return obstacle === null ? reason : `it stays behind the others, and ${obstacle}`;
  };

  const enforce = async (nextReason: string | null, rules: string): Promise<void> => {
    if (reason === null && (nextReason === null || !actions.permits('step-aside'))) return;
    if (nextReason === null) actions.record('step-back', 'this node admits clients again');
    else if (reason === null)
      actions.record('step-aside', `this node refuses clients: ${nextReason}`);
    reason = nextReason;
    firewallError = await ports
      .applyRules(nextReason === null ? admitClientsRules : rules)
      .then(() => null, messageOf);
  };

  return {
    /** Decides anew, and renews the firewall's rule. */
    check: async (): Promise<void> => {
      const { self, settings } = ports.node() ?? {};
      if (settings === undefined || !mayStepAside(settings)) {
        lag = trackLag(null, [], { rule: majorityOfReported, nowMs: monotonicMs() });
        isHanging = false;
        return enforce(null, admitClientsRules);
      }
      const nextReason = await findReason(settings.nodes.filter((ip) => ip !== self));
      await enforce(nextReason, refuseClientsRules(settings.nodes, servedPorts(settings)));
    },
    /** The answer to a peer that looks for a substitute. */
    report: async (): Promise<ServingReport> => {
      const { isSubstitute, version } = await askSelf();
      return { isSubstitute: isSubstitute && !isHanging && lag === null, version };
    },
    faults: (): readonly Fault[] => (reason === null ? [] : asideFaults(reason, firewallError)),
  };
}

const mayStepAside = (settings: ClusterSettings): boolean =>
  staysCurrent(settings) &&
  settings.nodes.length > 1 &&
  !settings.stopped &&
  settings.krill.mode !== 'third-party';

function asideFaults(reason: string, firewallError: string | null): readonly Fault[] {
  const asideFault = fault(
    'node-aside',
    `this node refuses clients: ${reason}`,
    'repair that: it admits them again when it is current',
  );
  if (firewallError === null) return [asideFault];
  const remedy = 'see whether "nft list ruleset" works here, or take this server out of the DNS';
  return [
    asideFault,
    fault('firewall-fails', `the firewall here does not refuse clients: ${firewallError}`, remedy),
  ];
}
