/**
 * Tells the agent and krillsync when the volume changes, so that they need not poll it (docs/adr/0022).
 *
 * Invariant: the lack of an event means "no change" only while this node's brick gets every change.
 * Otherwise the agent is told nothing, krillsync's hints are empty, and both poll.
 */
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { agentReports, onVolume } from '@krillmanager/core';
import { brickWatch } from '@krillmanager/storage/brick/brick-watch';

interface ChangePorts {
  readonly brick: string;
  /** For krillsync's hints. It is on a tmpfs, so that no write waits for a disk. */
  readonly hintDirectory: string;
  /** Whether this node has a brick, and all bricks run and agree. */
  readonly areBricksInSync: () => boolean;
  readonly monotonicMs: () => number;
}

/** krillsync ignores a hint that is 3 s old. */
export const renewHintsEveryMs = 1000;

export function volumeChanges({ brick, hintDirectory, areBricksInSync, monotonicMs }: ChangePorts) {
  const hints = [
    {
      ...hintFile(join(hintDirectory, agentReports.notificationChanges)),
      directory: `${onVolume.krillData}/repo/rrdp`,
      isAbout: (name: string) => name === 'notification.xml',
    },
    {
      ...hintFile(join(hintDirectory, agentReports.barrierChanges)),
      directory: onVolume.barrier,
      isAbout: () => true,
    },
  ];
  const watch = brickWatch(brick, monotonicMs, (directory, name) => {
    for (const hint of hints) if (hint.directory === directory && hint.isAbout(name)) hint.count();
  });
  const changedAt = (directory: string): number | null => {
    if (areBricksInSync()) return watch.changedAt(directory);
    watch.reset();
    return null;
  };
  return {
    changedAt,
    /** Call it every `renewHintsEveryMs`. */
    renewHints: (): void => {
      for (const { directory, renew } of hints) renew(changedAt(directory) !== null);
    },
    close: watch.reset,
  };
}

/** A counter of changes. krillsync watches the file, so it is written in place. */
function hintFile(path: string) {
  let counter: number | null = null;
  let writtenText: string | null = null;
  const write = (): void => {
    const text = String(counter ?? '');
    try {
      if (text === writtenText) utimesSync(path, new Date(), new Date());
      else writeFileSync(path, text, { mode: 0o644 });
      writtenText = text;
    } catch {
      // The hint then grows old, and krillsync polls.
      writtenText = null;
    }
  };
  return {
    count: (): void => {
      if (counter !== null) counter += 1;
      write();
    },
    renew: (isWatched: boolean): void => {
      // After a gap the counter jumps, because the number of changes is not known.
      counter = isWatched ? (counter ?? Date.now()) : null;
      write();
    },
  };
}
