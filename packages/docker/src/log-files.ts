/*
 * At a line that is no JSON, such as the zeros that a power cut leaves, dockerd stops reading a log, or skips
 * the intact lines that follow. It does not always report that. So a damaged log is read from its files.
 * Times are RFC 3339 with nine digits, and compare as text.
 */
import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { logMaxFiles } from './policy.ts';

interface LogLine {
  readonly at: string;
  readonly error: boolean;
  readonly text: string;
}

/** More than one line: Docker splits at 16 kB, and JSON takes up to six bytes for one. */
const tailBytes = 128 * 1024;
const lineStart = '{"log":';
const gapText = '[krillmanager: this log is damaged here, and lines may be missing]\n';

/** A line that does not begin as dockerd's lines do, or that has such a beginning in its middle. */
const damagedLine = /^(?!\{"log":).+\n|[^\n]\{"log":/m;

const fileOf = (path: string, age: number): string => (age === 0 ? path : `${path}.${age}`);

/** Parses no line, so it takes a fraction of the time of `linesAfter`. Docker limits each file to `logMaxSize`. */
export async function isDamaged(path: string): Promise<boolean> {
  for (let age = 0; age < Number(logMaxFiles); age += 1) {
    const text = await readFile(fileOf(path, age), 'latin1').catch(() => '');
    if (damagedLine.test(text)) return true;
  }
  return false;
}

/** The lines after this time, from the files of the driver json-file. A line marks each gap. */
export async function* linesAfter(path: string, after: string): AsyncGenerator<LogLine> {
  const files: string[] = [];
  // Collects the rotated files, newest first, until one ends at or before `after`.
  for (let age = 0; age < Number(logMaxFiles); age += 1) {
    const file = fileOf(path, age);
    let last: LogLine | undefined;
    for await (const line of readLines(file, tailBytes)) last = line;
    if (last !== undefined && last.at <= after) break;
    files.unshift(file);
  }
  for (const file of files) {
    for await (const line of readLines(file)) if (line.at > after) yield line;
  }
}

/** A file that is missing has no lines. @param maxBytes from its end */
async function* readLines(file: string, maxBytes = Infinity): AsyncGenerator<LogLine> {
  try {
    const start = Math.max(0, (await stat(file)).size - maxBytes);
    const input = createReadStream(file, { start });
    try {
      yield* parseLines(createInterface({ input }));
    } finally {
      input.destroy();
    }
  } catch (error) {
    if (Object(error).code !== 'ENOENT') throw error;
  }
}

async function* parseLines(texts: AsyncIterable<string>): AsyncGenerator<LogLine> {
  let hasGap = false;
  for await (const text of texts) {
    // dockerd appends its next line to the damaged one. Inside of a line, quotes are escaped.
    const start = text.lastIndexOf(lineStart);
    const line = start < 0 ? null : parseLine(text.slice(start));
    hasGap ||= start !== 0 || line === null;
    if (line === null) continue;
    if (hasGap) yield { at: line.at, error: true, text: gapText };
    hasGap = false;
    yield line;
  }
}

function parseLine(json: string): LogLine | null {
  try {
    const { log, stream, time } = JSON.parse(json);
    const [, seconds, fraction = ''] = /^(.{19})\.?(\d*)Z$/.exec(time) ?? [];
    if (seconds === undefined) return null;
    return { at: `${seconds}.${fraction.padEnd(9, '0')}Z`, error: stream === 'stderr', text: log };
  } catch {
    return null;
  }
}
