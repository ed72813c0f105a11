import { createWriteStream } from 'node:fs';
import { type FileHandle, mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { accessLogs, hourMs, type LogSettings } from '@krillmanager/core';
import { filesBelow, orWhenMissing } from '@krillmanager/host';
import { lineTime } from '../log-entry.ts';
import {
  linesBetween,
  type OpenLogFile,
  openLogFiles,
  startOfLast,
  startOfTime,
} from '../log-file.ts';
import { withoutQueryStrings } from '../query-strings.ts';

/** This much of the first line identifies a log file, also after its rotation. */
const firstLineBytes = 200;

export interface PackState {
  /** The number in the next name. No name is used twice, even if this state is lost. */
  readonly next: number;
  /** How many bytes of each log file are packed. The key is the file's first line. */
  readonly packed: Readonly<Record<string, number>>;
}

export interface Packing {
  /** The directory of the access logs. */
  readonly from: string;
  /** The directory that gets YYYY/MM/DD/HH/HOST/SERVICE.N.gz. */
  readonly to: string;
  readonly host: string;
  readonly format: LogSettings['format'];
  readonly now: () => number;
  readonly state: PackState;
  /** Makes the state durable. */
  readonly save: (state: PackState) => Promise<void>;
}

/**
 * Compresses new lines of the access logs, one file for each hour. If it is killed before a file is
 * recorded, the next run packs its lines again: see {@link removeUnrecorded}.
 * @param maxBytes it stops after so many bytes
 * @returns how many bytes it has read
 */
export async function packLogs(packing: Packing, maxBytes: number): Promise<number> {
  let { state } = packing;
  let bytes = 0;
  const packedOfExisting: Record<string, number> = {};
  for (const name of accessLogs) {
    await using log = await openLogFiles(packing.from, name);
    for (const file of log.files) {
      const [firstLine = ''] = (await textAt(file.file, 0)).split('\n');
      // `end` is the end of the last complete line. An unfinished line waits for the next run.
      const { start: end } = await startOfLast(file.file, file.size, 0);
      let at = state.packed[firstLine] ?? 0;
      while (at < end && bytes < maxBytes) {
        const to = await packHour({ ...packing, state }, name, { ...file, size: end }, at);
        bytes += to - at;
        at = to;
        const next = Math.max(state.next + 1, packing.now());
        state = { next, packed: { ...state.packed, [firstLine]: at } };
        await packing.save(state);
      }
      if (at > 0) packedOfExisting[firstLine] = at;
    }
  }
  // Deleted log files are forgotten.
  if (bytes > 0) await packing.save({ ...state, packed: packedOfExisting });
  return bytes;
}

/** Removes a file that a killed run has packed and not recorded. Its lines would come twice. */
export async function removeUnrecorded(directory: string, { next }: PackState): Promise<void> {
  for (const name of await orWhenMissing([], filesBelow(directory))) {
    if (name.endsWith(`.${next}.gz`)) await rm(join(directory, name));
  }
}

/** Packs the lines of one hour. Returns where the next hour begins. */
async function packHour(
  { to: directory, host, format, state }: Packing,
  name: string,
  { file, size, changedAtMs }: OpenLogFile,
  from: number,
): Promise<number> {
  const at = lineTime(await textAt(file, from)) ?? new Date(changedAtMs).toISOString();
  const hour = at.slice(0, 13);
  const nextHour = new Date(Date.parse(`${hour}:00:00Z`) + hourMs).toISOString().slice(0, 13);
  const to = await startOfTime(file, size, nextHour, from);
  const service = name.replace(/\.log$/, '');
  const packed = join(directory, ...hour.split(/[-T]/), host, `${service}.${state.next}.gz`);
  const unfinished = `${directory}.unfinished`;
  // If a power cut left the log shorter than recorded, its next lines would count as packed.
  await file.datasync();
  const written = linesBetween(file, from, to);
  const lines = service === 'nginx' ? redacted(written) : written;
  await pipeline(
    format === 'plain' ? plain(lines) : records(lines, { host, service, at }),
    createGzip(),
    createWriteStream(unfinished, { mode: 0o600, flush: true }),
  );
  await mkdir(dirname(packed), { recursive: true, mode: 0o700 });
  await rename(unfinished, packed);
  return to;
}

type Blocks = ReturnType<typeof linesBetween>;

async function* redacted(blocks: Blocks): Blocks {
  for await (const block of blocks) yield { ...block, lines: block.lines.map(withoutQueryStrings) };
}

async function* plain(blocks: Blocks): AsyncGenerator<string> {
  for await (const { lines } of blocks) yield `${lines.join('\n')}\n`;
}

/** The fields that Krill Manager's first releases wrote. */
async function* records(
  blocks: Blocks,
  { host, service, at }: { readonly host: string; readonly service: string; readonly at: string },
): AsyncGenerator<string> {
  const about = { hostname: host, source: service, syslog_id: service };
  let last = at;
  for await (const { lines } of blocks) {
    const texts = lines.map((message) => {
      last = lineTime(message) ?? last;
      return `${JSON.stringify({ ...about, ts_epoch_ms: Date.parse(last), message })}\n`;
    });
    yield texts.join('');
  }
}

async function textAt(file: FileHandle, position: number): Promise<string> {
  const { buffer, bytesRead } = await file.read({
    buffer: Buffer.alloc(firstLineBytes),
    position,
  });
  return buffer.toString('latin1', 0, bytesRead);
}
