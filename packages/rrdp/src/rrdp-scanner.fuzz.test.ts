import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { counts, isFull } from '@krillmanager/testkit';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import * as fc from 'fast-check';
import { Cutter, PieceReader } from './piece.ts';
import { PublishFinder } from './publish-finder.ts';
import { RrdpScanner } from './rrdp-scanner.ts';
import { type ObjectSink, objectHandler } from './scan-objects.ts';
import { SourceError } from './source-error.ts';
import { anything, type Kind, promised, sound } from './testing/random-rrdp.ts';

const kinds: readonly Kind[] = ['snapshot', 'delta'];
const countDocuments: fc.UniversalPlugin = () => ({
  onAllRunsComplete: ({ numRuns, seed }) => {
    process.stdout.write(`${numRuns} documents, seed ${seed}\n`);
  },
});
/** A usual run checks the same documents each time, a long one new documents for an hour. */
const extent = isFull
  ? { numRuns: 1_000_000_000, plugins: [fc.interruptAfterTimeLimit(counts.fuzzMs), countDocuments] }
  : { numRuns: 1000, seed: 8182 };
const maxMs = counts.fuzzMs + 60_000;

interface Outcome {
  readonly seen: readonly string[];
  readonly fault: string | undefined;
}

/** The objects that reach the sink, and the refusal. Any other error is a fault of ours. */
function outcomeOf(scan: (sink: ObjectSink) => void): Outcome {
  const seen: string[] = [];
  try {
    scan({
      publish: ({ path }, content, replaces) => {
        seen.push(`${path} ${content.toString('hex')}${replaces ? ` for ${replaces}` : ''}`);
      },
      withdraw: ({ path }, hash) => seen.push(`${path} withdrawn ${hash}`),
    });
    return { seen, fault: undefined };
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    return { seen, fault: error.message };
  }
}

/** Passes chunks of these sizes in turn, always in the same buffer, like a reader of files. */
function scan(kind: Kind, text: string, sizes: readonly number[], isShort = true): Outcome {
  return outcomeOf((sink) => {
    const { publish, ...grammar } = objectHandler(kind, 'it', promised, sink);
    const scanner = new RrdpScanner('it', isShort && publish ? { publish, ...grammar } : grammar);
    const bytes = Buffer.from(text, 'latin1');
    const buffer = Buffer.alloc(Math.max(...sizes, 1));
    for (let at = 0, i = 0; at < bytes.length; i += 1) {
      const size = bytes.copy(buffer, 0, at, at + (sizes[i % sizes.length] ?? 1));
      scanner.write(buffer.subarray(0, size));
      at += size;
    }
    scanner.end();
  });
}

const inOneGo = (kind: Kind, text: string): Outcome => scan(kind, text, [Math.max(text.length, 1)]);

/** Cuts the text before elements and scans each piece alone, as the threads do. */
function inPieces(file: string, text: string, pieceBytes: number): Outcome {
  const bytes = Buffer.from(text, 'latin1');
  writeFileSync(file, bytes);
  const cutter = new Cutter(pieceBytes);
  new PublishFinder((at) => cutter.mark(at)).write(bytes);
  const pieces = [...cutter.take(bytes.length), [cutter.rest, bytes.length] as const];
  const reader = new PieceReader();
  return outcomeOf((sink) => {
    for (const [i, [from, to]] of pieces.entries()) {
      const isLast = i === pieces.length - 1;
      reader.scan({ file, kind: 'snapshot', what: 'it', promised, from, to, isLast }, sink);
    }
  });
}

/** A path with a segment that leads to its parent. */
const climbs = /^(\S*\/)?\.\.(\/| )/;
const chunks = fc.array(fc.integer({ min: 1, max: 120 }), { minLength: 1, maxLength: 5 });

describe('the scanner', () => {
  const dir = temporaryDirectory();

  test.each(kinds)(
    'reads all of a valid %s, in any chunks',
    async (kind) => {
      const says = fc.property(sound(kind), chunks, ({ text, says }, sizes) => {
        expect(scan(kind, text, sizes)).toEqual({ seen: says, fault: undefined });
      });
      await fc.assert(says, extent);
    },
    maxMs,
  );

  test.each(kinds)(
    'accepts or refuses any bytes as a %s, with the same result for any chunks',
    async (kind) => {
      const agrees = fc.property(anything(kind), chunks, (text, sizes) => {
        const whole = inOneGo(kind, text);
        const parts = scan(kind, text, sizes);
        expect(parts.fault === undefined).toBe(whole.fault === undefined);
        if (whole.fault === undefined) expect(parts.seen).toEqual(whole.seen);
        expect(parts).toEqual(scan(kind, text, sizes, false));
        for (const line of [...whole.seen, ...parts.seen]) expect(line).not.toMatch(climbs);
      });
      await fc.assert(agrees, extent);
    },
    maxMs,
  );

  test(
    'accepts no snapshot in parts that it refuses as a whole',
    async () => {
      const file = join(dir, 'snapshot.xml');
      const size = fc.integer({ min: 1, max: 400 });
      const agrees = fc.property(anything('snapshot'), size, (text, pieceBytes) => {
        const pieces = inPieces(file, text, pieceBytes);
        if (pieces.fault === undefined) expect(pieces).toEqual(inOneGo('snapshot', text));
      });
      await fc.assert(agrees, extent);
    },
    maxMs,
  );
});
