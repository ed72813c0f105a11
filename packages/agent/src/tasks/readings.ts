import type { AssessedPublisher, Installation, ServerPair } from '@krillmanager/core';
import type { DiskRoom } from '@krillmanager/host';
import { reading, subjectReadings } from '@krillmanager/tasks';
import type { Lag } from '../reconcile/lag.ts';
import type { ImageReload } from '../reconcile/view.ts';
import type { History, Hostnames } from '../status/history.ts';

interface PeerState {
  /** Null if this node is not behind the others. */
  readonly lag: Lag | null;
  /** Most servers of this node's list are in another epoch, by authenticated answers. */
  readonly isForeign: boolean;
  /** Another node claims a newer epoch of this cluster: it may have been recovered. */
  readonly isOutdated: boolean;
  /** Of the other nodes that answer. */
  readonly hostnames: Hostnames;
  /** The names of their markers at the barrier, by address. */
  readonly barrierNames: Readonly<Record<string, string | undefined>>;
}

/** What this node itself has seen of Krill since its boot. */
export interface KrillSighting {
  readonly is: 'none' | 'seen' | 'lost';
  /** Wall clock minus monotonic clock when Krill answered. Absent if only a former agent saw it. */
  readonly offsetMs?: number;
  /** The stamps of the bricks have shown a revert since. */
  readonly hasFoundRevert?: true;
}

const noPeers = { lag: null, isForeign: false, isOutdated: false, hostnames: {}, barrierNames: {} };

/** All readings of one agent: those of the subjects, and those of its own tasks and timers. */
export function agentReadings() {
  const [peerState, setPeerState] = reading<PeerState>(noPeers);
  const [krillSighting, setKrillSighting] = reading<KrillSighting>({ is: 'none' });
  const [isKrillPortTaken, setKrillPortTaken] = reading(false);
  const [isKrillImageDamaged, setKrillImageDamaged] = reading(false);
  /** The disk from which this node serves. */
  const [isDiskStalled, setDiskStalled] = reading(false);
  /** Null if they are not known. */
  const [publishers, setPublishers] = reading<readonly AssessedPublisher[] | null>(null);
  const [disks, setDisks] = reading<readonly DiskRoom[]>([]);
  const [installation, setInstallation] = reading<Installation | null>(null);
  const [history, setHistory] = reading<History | null>(null);
  const [peerCertificate, setPeerCertificate] = reading<ServerPair | null>(null);
  // Two requests, each cleared by its reader: from `drain` to the task "images", and from it to the loop.
  const [isImageSuspect, setImageSuspect] = reading(false);
  const [imageReload, setImageReload] = reading<ImageReload | null>(null);
  return {
    ...subjectReadings(),
    ...{ peerState, setPeerState, krillSighting, setKrillSighting },
    ...{ isKrillPortTaken, setKrillPortTaken, isDiskStalled, setDiskStalled },
    ...{ isKrillImageDamaged, setKrillImageDamaged, publishers, setPublishers, disks, setDisks },
    ...{ installation, setInstallation, history, setHistory },
    ...{ isImageSuspect, setImageSuspect, imageReload, setImageReload },
    ...{ peerCertificate, setPeerCertificate },
  };
}

export type Readings = Readonly<ReturnType<typeof agentReadings>>;
