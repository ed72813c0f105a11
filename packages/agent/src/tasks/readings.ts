import type { AssessedPublisher, Installation, ServerPair } from '@krillmanager/core';
import { healthReadings } from '@krillmanager/health/readings';
import type { DiskRoom } from '@krillmanager/host';
import { reading, subjectReadings } from '@krillmanager/tasks';
import type { ImageReload } from '../reconcile/view.ts';
import type { History } from '../status/history.ts';

/** All readings of one agent: those of the subjects, and those of its own tasks and timers. */
export function agentReadings() {
  const [isKrillPortTaken, setKrillPortTaken] = reading(false);
  const [isKrillImageDamaged, setKrillImageDamaged] = reading(false);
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
    ...healthReadings(),
    ...{ isKrillPortTaken, setKrillPortTaken },
    ...{ isKrillImageDamaged, setKrillImageDamaged, publishers, setPublishers, disks, setDisks },
    ...{ installation, setInstallation, history, setHistory },
    ...{ isImageSuspect, setImageSuspect, imageReload, setImageReload },
    ...{ peerCertificate, setPeerCertificate },
  };
}

export type Readings = Readonly<ReturnType<typeof agentReadings>>;
