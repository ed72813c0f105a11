import type { Lab, LabHost } from '@krillmanager/testkit/lab';

const places = {
  /** Present and recent versions that the node serves. */
  served: '/var/lib/krillmanager/publish',
  /** The node's copy of the volume. */
  volume: '/srv/krillmanager/brick',
  logs: '/var/log /var/lib/docker/containers',
} as const;
type Place = keyof typeof places;

/** The disk space, files and memory that a node uses. */
export interface Footprint {
  readonly megabytes: Readonly<Record<Place | 'memory', number>>;
  /** With directories, except for `krill`: the regular files of Krill on the brick. */
  readonly files: Readonly<Record<Place | 'krill', number>>;
}

export async function footprintOf(lab: Lab, host: LabHost): Promise<Footprint> {
  const sum = (option: string, directories: string) =>
    `du -sc ${option} ${directories} 2>/dev/null | tail -1 | cut -f1`;
  const script = [
    ...Object.values(places).flatMap((each) => [
      sum('--block-size=1000000', each),
      sum('--inodes', each),
    ]),
    // The memory of programs, without the page cache.
    `ps -eo rss= | awk '{ kib += $1 } END { print int(kib / 1000) }'`,
    `find ${places.volume}/krill -type f 2>/dev/null | wc -l`,
  ].join('\n');
  const output = await lab.sh(host, script);
  const [served, servedFiles, volume, volumeFiles, logs, logFiles, memory, krill] = output
    .trim()
    .split('\n')
    .map(Number);
  return {
    megabytes: { served: served ?? 0, volume: volume ?? 0, logs: logs ?? 0, memory: memory ?? 0 },
    files: {
      served: servedFiles ?? 0,
      volume: volumeFiles ?? 0,
      logs: logFiles ?? 0,
      krill: krill ?? 0,
    },
  };
}
