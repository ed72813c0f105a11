// The binary frames of a heartbeat. A question is the caller's clock, as a double. Its echo has the same 8 bytes,
// then the answering node's clock in 8 more, and one byte with a bit for each flag of `NodeState`.
/** The state that a node reports with every echo. */
export interface NodeState {
  /** The volume is mounted and answers. */
  readonly volume: boolean;
  /** Its heartbeats reach a majority of the nodes with a brick. */
  readonly majority: boolean;
  /** It is a manager of the Swarm, and the Swarm works. */
  readonly manager: boolean;
  /** Another program listens on Krill's port. */
  readonly krillPortTaken?: true;
  readonly krillImageDamaged?: true;
}

export interface Echo {
  /** The monotonic clock that the caller sent, in milliseconds. */
  readonly askedAt: number;
  /** The clock of the answering node, milliseconds since the epoch. */
  readonly clockMs: number;
  readonly state: NodeState;
}

export const questionBytes = 8;
export const echoBytes = 17;

export function question(askedAt: number): Buffer {
  const frame = Buffer.allocUnsafe(questionBytes);
  frame.writeDoubleLE(askedAt);
  return frame;
}

/** The echo repeats the question, so that a delayed answer is recognised as old. */
export function echo(asked: Buffer, clockMs: number, state: NodeState): Buffer {
  const frame = Buffer.allocUnsafe(echoBytes);
  asked.copy(frame, 0, 0, questionBytes);
  frame.writeDoubleLE(clockMs, 8);
  frame.writeUInt8(
    (state.volume ? 1 : 0) |
      (state.majority ? 2 : 0) |
      (state.manager ? 4 : 0) |
      (state.krillImageDamaged ? 64 : 0) |
      (state.krillPortTaken ? 128 : 0),
    16,
  );
  return frame;
}

export function parseEcho(frame: Buffer): Echo {
  const flags = frame.readUInt8(16);
  return {
    askedAt: frame.readDoubleLE(0),
    clockMs: frame.readDoubleLE(8),
    state: {
      volume: (flags & 1) !== 0,
      majority: (flags & 2) !== 0,
      manager: (flags & 4) !== 0,
      ...((flags & 64) !== 0 && { krillImageDamaged: true }),
      ...((flags & 128) !== 0 && { krillPortTaken: true }),
    },
  };
}

/** Cuts a stream into frames of one size. A frame nearly always arrives whole. */
export function framesOf(bytes: number, take: (frame: Buffer) => void): (chunk: Buffer) => void {
  let rest: Buffer | null = null;
  return (chunk) => {
    const all = rest === null ? chunk : Buffer.concat([rest, chunk]);
    let at = 0;
    for (; all.length - at >= bytes; at += bytes) take(all.subarray(at, at + bytes));
    rest = at === all.length ? null : all.subarray(at);
  };
}
