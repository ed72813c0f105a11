import { type Fault, fault, messageOf, paths } from '@krillmanager/core';
import { type DiskRoom, diskFacts } from '@krillmanager/host';
import type { Machine } from '../machine.ts';
import { watch } from './periodic.ts';

const everyMs = 30_000;
/** Below 5 %, krillsync frees space itself. At 1 %, GlusterFS refuses writes. */
const leastPercent = 3;

/** Reports disks that are nearly full, before services fail because of them. */
export function diskWatch(
  { containers, clock }: Pick<Machine, 'containers' | 'clock'>,
  roomOf: typeof diskFacts = diskFacts,
) {
  let docker: string | null = null;
  let disks: readonly DiskRoom[] = [];
  const look = async (): Promise<readonly Fault[]> => {
    docker ??= await containers.info().then(
      ({ rootDir }) => rootDir,
      () => null,
    );
    const ours = [paths.state, paths.publish, paths.brick, paths.accessLogs];
    disks = await roomOf(docker === null ? ours : [...ours, docker]);
    return disks.flatMap(shortages);
  };
  const unknown = (error: unknown): readonly Fault[] => {
    disks = [];
    const what = `the room on its disks is not known: ${messageOf(error)}`;
    return [fault('look-fails', what, 'see "df" and "dmesg" there')];
  };
  const found = watch(everyMs, clock.now, () => look().catch(unknown));
  return Object.assign(found, { disks: () => disks });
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
      return fault('disk-full', full, 'make room there');
    });
}
