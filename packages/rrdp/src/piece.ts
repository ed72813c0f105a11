import { readSync } from 'node:fs';
import { chunkBytes } from './limits.ts';
import type { Version } from './rrdp-root.ts';
import { RrdpScanner } from './rrdp-scanner.ts';
import { type ObjectSink, objectHandler } from './scan-objects.ts';
import { withFile } from './with-file.ts';

/** A snapshot or delta, or a part of one that begins and ends between two elements. */
export interface Piece {
  readonly file: string;
  readonly kind: 'snapshot' | 'delta';
  readonly what: string;
  readonly promised: Version;
  /** Byte positions in the file. `from` is included, `to` is not. */
  readonly from: number;
  readonly to: number;
  readonly isLast: boolean;
}

/**
 * Decides where to divide a document: before an element, once a piece is large enough. A wrong mark
 * inside a comment is detected when the piece before it is scanned.
 */
export class Cutter {
  readonly #pieceBytes: number;
  readonly #cuts: number[] = [0];

  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  /** Reports the beginning of an element. Positions must grow. */
  mark(position: number): void {
    const last = this.#cuts.at(-1) ?? 0;
    if (position - last >= this.#pieceBytes) this.#cuts.push(position);
  }

  /** Returns the complete pieces up to this position, each once. The last piece is still open. */
  take(upTo: number): readonly [from: number, to: number][] {
    const openIndex = this.#cuts.findLastIndex((cut) => cut <= upTo);
    const starts = this.#cuts.splice(0, openIndex);
    return starts.map((from, i) => [from, starts[i + 1] ?? this.rest]);
  }

  /** Where the last, still open piece begins. */
  get rest(): number {
    return this.#cuts[0] ?? 0;
  }
}

/** Reads one piece after the other with a single buffer. */
export class PieceReader {
  #buffer = Buffer.alloc(0);

  /** Passes the piece's objects to `sink`. @throws SourceError if the piece is invalid. */
  scan({ file, kind, what, promised, from, to, isLast }: Piece, sink: ObjectSink): void {
    const handler = objectHandler(kind, what, promised, sink);
    const within = from === 0 ? undefined : { root: kind, before: from };
    const scanner = new RrdpScanner(what, handler, within);
    withFile(file, 'r', (fd) => {
      for (let position = from; position < to;) {
        const space = this.#space(to - position);
        const size = readSync(fd, space, 0, space.length, position);
        if (size === 0) break;
        scanner.write(space.subarray(0, size));
        position += size;
      }
    });
    scanner.end(!isLast);
  }

  /** The buffer holds a whole piece unless it is unusually long, so no parts are joined. */
  #space(size: number): Buffer {
    const wantedBytes = Math.min(size, 2 * chunkBytes);
    if (this.#buffer.length < wantedBytes) this.#buffer = Buffer.allocUnsafe(wantedBytes);
    return this.#buffer.subarray(0, wantedBytes);
  }
}
