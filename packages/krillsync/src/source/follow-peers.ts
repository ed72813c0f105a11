import { isIP } from 'node:net';
import os from 'node:os';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { SourceError } from '@krillmanager/rrdp/source-error';
import type { Barrier, Proposal } from '../barrier/barrier.ts';
import { readParkedHold, writeParkedHold } from '../checks/hold-files.ts';
import { messageOf, NoPeerAnswers } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { readServed } from '../update/rrdp-directory.ts';
import { shownTime } from '../update/switch-over.ts';
import { type PeerOffer, type PeerOptions, peerClient } from './ask-peer.ts';
import { peerChooser, type Served } from './choose-peer.ts';
import { fileInMemory, type Source } from './source.ts';

export interface FollowOptions extends PeerOptions, Pick<Setup, 'rrdpDir' | 'log'> {
  /** The addresses of all nodes, if not all of them are asked. */
  readonly nodes?: readonly string[];
}

/** For a node without the shared volume: a source that copies from the other nodes, and a barrier that never waits. */
export function followPeers(addresses: readonly string[], options: FollowOptions) {
  const { notification, stateDir, nodes = addresses } = options;
  const clients = addresses.map((address) =>
    peerClient(address, { ...options, localAddress: () => ownAddressFor(address, nodes) }),
  );
  const choose = peerChooser();
  let offers: readonly PeerOffer[] = [];
  let chosenOffer: PeerOffer | undefined;
  /** The offer of the last stamp, until an update reads it. */
  let unreadOffer: PeerOffer | undefined;

  const poll = async (): Promise<PeerOffer> => {
    unreadOffer = undefined;
    // Waits for all peers, because the slowest peer may be the one that holds an update.
    const answers = await Promise.allSettled(clients.map((ask) => ask()));
    offers = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
    if (offers.length === 0) {
      const failures = answers.map((answer) => answer.status === 'rejected' && answer.reason);
      const reasons = failures.map((failure, at) => `${addresses[at]}: ${messageOf(failure)}`);
      throw new NoPeerAnswers(`no peer can be followed (${reasons.join('; ')})`, failures);
    }
    chosenOffer = choose(offers, readOwn(options));
    return chosenOffer;
  };

  /** The notification has the hash of each file, so any peer may serve the file. */
  const tryEach = async <T>(read: (peer: Source) => Promise<T>): Promise<T> => {
    const failures: SourceError[] = [];
    for (const { source } of new Set([chosenOffer ?? (await poll()), ...offers])) {
      try {
        return await read(source);
      } catch (error) {
        if (!(error instanceof SourceError)) throw error;
        failures.push(error);
      }
    }
    throw failures[0];
  };

  const source: Source = {
    name: `the peers ${addresses.join(', ')}`,
    tryEach,
    async stamp() {
      unreadOffer = await poll();
      const { session, serial, time, held } = unreadOffer;
      return JSON.stringify([session, serial, time, held]);
    },
    async open(path) {
      if (path !== notification.fileName) return tryEach((peer) => peer.open(path));
      const { address, time, body } = unreadOffer ?? (await poll());
      unreadOffer = undefined;
      return fileInMemory(address, time, body);
    },
  };
  return {
    source,
    barrier: adoptFrom(() => chosenOffer, stateDir),
    followsPeers: true as const,
    /** Whether a peer reported a hold when they were last asked. */
    isHeldByPeer: () => offers.some(({ held }) => held !== undefined),
  };
}

/** Peers admit only the nodes' addresses. Our own address is read each time, because a link that is down lists none. */
const ownAddressFor = (peer: string, nodes: readonly string[]): string | undefined =>
  Object.values(os.networkInterfaces())
    .flatMap((entries = []) =>
      entries.flatMap(({ address, internal }) => (internal ? [] : address)),
    )
    .find((address) => nodes.includes(address) && isIP(address) === isIP(peer));

function readOwn(options: FollowOptions): Served | undefined {
  const { rrdpDir, notification, stateDir, log } = options;
  const version: Version | undefined = readServed(rrdpDir, notification, log)?.notification;
  return version && { ...version, time: shownTime(options), held: readParkedHold(stateDir) };
}

/** Waits for nobody. A version gets the peer's time, so that Last-Modified and ETag are equal. */
function adoptFrom(peer: () => Served | undefined, stateDir: string): Barrier {
  const agreedTime = ({ time }: Proposal): number => Math.max(time, peer()?.time ?? 0);
  return {
    agreedTime,
    async staged(proposal) {
      // Also after a crash, an interim session is never served without its hold record.
      const held = peer()?.held;
      if (held) writeParkedHold(stateDir, held);
      return agreedTime(proposal);
    },
    shown: () => writeParkedHold(stateDir, peer()?.held),
  };
}
