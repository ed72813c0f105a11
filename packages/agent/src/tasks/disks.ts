import { allRoles, type Fault, fault, minuteMs, paths } from '@krillmanager/core';
import type { DiskRoom } from '@krillmanager/host';
import type { Task } from '@krillmanager/tasks';
import { failsAs } from '@krillmanager/tasks';
import type { TaskPorts } from './task-ports.ts';

/** Below 5 %, krillsync frees space itself. At 1 %, GlusterFS refuses writes. */
const leastPercent = 3;

/** Reports disks that are nearly full, before services fail because of them. */
export function checkDisks({
  containers,
  diskFacts,
  shared,
}: Pick<TaskPorts, 'containers' | 'diskFacts' | 'shared'>): Task {
  let docker: string | undefined;
  return {
    name: 'disks',
    roles: allRoles,
    everyMs: 30_000,
    deadlineMs: 5 * minuteMs,
    run: async () => {
      docker ??= (await containers.info().catch(() => null))?.rootDir;
      const ours = [paths.state, paths.publish, paths.brick, paths.accessLogs];
      shared.disks = await diskFacts(docker === undefined ? ours : [...ours, docker]);
      return { faults: shared.disks.flatMap(shortages) };
    },
    explain: (failure) => {
      shared.disks = [];
      return failsAs(
        'look-fails',
        'its free disk space is not known: ',
        'see "df" and "dmesg" there',
      )(failure);
    },
  };
}

function shortages(disk: DiskRoom): readonly Fault[] {
  const { path, freeBytes, totalBytes, freeInodes, totalInodes } = disk;
  const kinds = [
    ['bytes', freeBytes, totalBytes],
    ['inodes', freeInodes, totalInodes],
  ] as const;
  return kinds
    .filter(([, free, total]) => free * 100 < total * leastPercent)
    .map(([what, free, total]) => {
      const percent = Math.floor((free * 100) / total);
      const full = `the disk of ${path} is nearly full, ${percent} % of its ${what} are free`;
      return fault('disk-full', full, 'free disk space there');
    });
}
