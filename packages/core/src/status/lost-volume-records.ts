import { paths } from '../config/paths.ts';
import { type Fault, fault } from '../faults/fault.ts';

/** `status`, `init` and `recover` give the same advice. @param server its address, or "this server" */
export const lostVolumeRecordsFault = (server: string, isOnlyNode: boolean): Fault =>
  fault(
    'volume-records-lost',
    `GlusterFS on ${server} has lost its records of the volume in /var/lib/glusterd, as after a purge of its packages`,
    isOnlyNode
      ? `run "krillmanager recover": it creates the volume again on ${paths.brick}, with its data`
      : `keep ${paths.brick}, which has Krill's keys. Add this server to its cluster again, as "krillmanager explain volume-records-lost" describes`,
  );
