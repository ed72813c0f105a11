// The child process of the barrier, at which nodes wait until all have a new version. Each node's marker, a file in a
// shared directory, names its version. A beat rewrites the marker only to show that the node is alive.
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { messageOf } from '../krillsync-error.ts';
import { peerBeatMs, peerEagerPollMs, peerPollMs } from '../limits.ts';
import { hintedPolls, readHint } from '../poll-hints.ts';
import { type BeatMode, beatSchedule, readPeerList } from './beat-schedule.ts';
import { type Marker, MarkerDirectory, type Scan } from './marker-directory.ts';

/** A line to the child: the content of our marker, and whether a version waits for other nodes. */
export interface MarkerRequest {
  readonly marker: Omit<Marker, 'counter'>;
  readonly isWaiting: boolean;
}

/** A line from the child after each check of the directory. */
export type Report = Scan | { readonly failed: string };

/** Returns a function that writes our marker if a write is due, and then reads all markers. `now` is monotonic. */
export function markerKeeper(dir: string) {
  const directory = new MarkerDirectory(dir);
  const schedule = beatSchedule();
  let counter = Math.floor(Math.random() * 1_000_000_000);
  let mode: BeatMode = 'ask';
  let lastWrite = { content: '', at: -Infinity };
  const polls = hintedPolls();
  let lastScan: Scan | undefined;
  const writeIfDue = (marker: MarkerRequest['marker'], now: number): void => {
    const content = JSON.stringify([marker, mode === 'ask']);
    const isBeating = mode !== 'rest' || !directory.hasOwn();
    if (content === lastWrite.content && !(isBeating && now - lastWrite.at >= peerBeatMs * 0.9))
      return;
    counter += 1;
    lastScan = undefined;
    directory.write({ ...marker, counter, ...(mode !== 'ask' && { needsNoBeats: true }) });
    lastWrite = { content, at: now };
  };
  const read = (listed: Scan['listed'], now: number, hint: number | undefined): Scan => {
    lastScan = undefined;
    lastScan = directory.read(now, listed);
    polls.polled(hint, now);
    return lastScan;
  };
  return (
    { marker, isWaiting }: MarkerRequest,
    listed: Scan['listed'],
    now: number,
    hint?: number,
  ): Scan => {
    writeIfDue(marker, now);
    const isQuiet = mode === 'rest' && !isWaiting && !polls.isDue(hint, now);
    const scan = (isQuiet && lastScan) || read(listed, now, hint);
    mode = schedule({ name: marker.name, markers: scan.markers, listed, isWaiting }, now);
    // A request for beats and its answer both have to arrive while this node still counts as alive.
    writeIfDue(marker, now);
    return { ...scan, listed };
  };
}

/**
 * Runs the process that accesses the shared directory, which may be on a network file system. A
 * call to it may hang for any time, and a hanging process cannot even be killed. So the parent
 * never accesses the directory. The process ends with its input.
 */
export async function runMarkerChild(
  dir: string,
  input: Readable,
  output: Writable,
  peersFile?: string,
  hintFile?: string,
) {
  const exchange = markerKeeper(dir);
  const send = (report: Report) => output.write(`${JSON.stringify(report)}\n`);
  let timer: NodeJS.Timeout | undefined;
  let requestedAt = 0;
  const scanDirectory = (request: MarkerRequest) => {
    clearTimeout(timer);
    try {
      const listed = peersFile === undefined ? undefined : readPeerList(peersFile);
      const hint = hintFile === undefined ? undefined : readHint(hintFile);
      send(exchange(request, listed, performance.now(), hint));
    } catch (error) {
      send({ failed: messageOf(error) });
    }
    // Poll fastest in the first second of a wait: healthy nodes get a small update at almost the same time.
    const waitingMs = performance.now() - requestedAt < peerBeatMs ? peerEagerPollMs : peerPollMs;
    timer = setTimeout(scanDirectory, request.isWaiting ? waitingMs : peerBeatMs, request);
  };
  for await (const line of createInterface({ input })) {
    requestedAt = performance.now();
    scanDirectory(JSON.parse(line));
  }
  clearTimeout(timer);
}
