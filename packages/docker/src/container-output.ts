import { addAbortSignal, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type OnceStreams, UserError } from '@krillmanager/core';
import type Dockerode from 'dockerode';
import type { Container } from 'dockerode';
import { type DockerSocket, dockerFailure, Engine, statusOf } from './engine.ts';
import { isDamaged, linesAfter } from './log-files.ts';

/** A piece of a container's output. Docker starts a new frame with each line. */
export interface Frame {
  /** True for standard error. */
  readonly error: boolean;
  readonly bytes: Buffer;
}

/** A frame's header: byte 0 is the stream (1 stdout, 2 stderr), and bytes 4 to 7 are the length. */
const headBytes = 8;
/** The stream on which dockerd reports its own failure to read a log. */
const failureStream = 3;
/** Docker's own frames have at most 32 kB. */
const largestFrame = 1024 * 1024;

class UnreadableLog extends UserError {}

/** Splits the stream of both outputs, without copies. @throws Error if it has no whole frames */
export async function* framesOf(
  stream: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly Frame[]> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    const bytes =
      rest.length === 0
        ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length)
        : Buffer.concat([rest, chunk]);
    const { frames, end } = wholeFrames(bytes);
    rest = bytes.subarray(end);
    if (frames.length > 0) yield frames;
  }
  if (rest.length > 0) throw new Error('the connection to Docker was lost');
}

function wholeFrames(bytes: Buffer): { readonly frames: readonly Frame[]; readonly end: number } {
  const frames: Frame[] = [];
  let end = 0;
  while (bytes.length >= end + headBytes) {
    const length = bytes.readUInt32BE(end + 4);
    if ((bytes[end] ?? 0) > failureStream || length > largestFrame)
      throw new Error('Docker sends no frames');
    const from = end + headBytes;
    if (bytes.length < from + length) break;
    if (bytes[end] === failureStream)
      throw new UnreadableLog(`Docker says: ${bytes.subarray(from, from + length)}`.trim());
    frames.push({ error: bytes[end] === 2, bytes: bytes.subarray(from, from + length) });
    end = from + length;
  }
  return { frames, end };
}

interface LogRequest {
  /** Reads on until the container exits or the reader disconnects. */
  readonly follow: boolean;
  /** Number of lines from the end. Null: all lines that Docker keeps. */
  readonly tail: number | null;
  /** RFC 3339. Leaves out lines from before that second. Null: from the beginning. */
  readonly since: string | null;
  /** Aborted when the reader disconnects. */
  readonly signal: AbortSignal;
}

/** Frames begin with their time (RFC 3339, nine digits, UTC). A removed container has no log. */
export type ReadContainerLog = (id: string, request: LogRequest) => AsyncIterable<readonly Frame[]>;

export function containerLogs(socket: DockerSocket): ReadContainerLog {
  const engine = new Engine(socket);
  return async function* read(id, request) {
    const what = `reading the log of ${id.slice(0, 12)}`;
    try {
      const path = await logPath(engine, id);
      const stream = await engine.attend(what, (docker) => openLog(docker, id, request));
      const frames = framesOf(addAbortSignal(request.signal, stream));
      yield* path === null ? frames : completeFromFiles(frames, path, request);
    } catch (error) {
      // 404: removed after it was found. 409: being removed. So is its log.
      if (request.signal.aborted || statusOf(error) === 404 || statusOf(error) === 409) return;
      throw dockerFailure(what, engine.socketPath, error);
    }
  };
}

/** Null with another log driver. A failure shows when the log is opened. */
async function logPath(engine: Engine, id: string): Promise<string | null> {
  const container = await engine
    .ask('looking for the log', (docker) => docker.getContainer(id).inspect())
    .catch(() => null);
  return container?.HostConfig?.LogConfig?.Type === 'json-file' ? container.LogPath || null : null;
}

const timeOf = ({ bytes }: Frame): string => bytes.toString('latin1', 0, bytes.indexOf(0x20));

/** dockerd's answer, with the lines that it leaves out of a damaged log. There may be more than `tail`. */
async function* completeFromFiles(
  answer: AsyncIterable<readonly Frame[]>,
  path: string,
  { since }: LogRequest,
): AsyncGenerator<readonly Frame[]> {
  let latest = since ?? '';
  async function* fromFiles(): AsyncGenerator<readonly Frame[]> {
    for await (const { at, error, text } of linesAfter(path, latest)) {
      if (at > latest) latest = at;
      yield [{ error, bytes: Buffer.from(`${at} ${text}`) }];
    }
  }
  let sentUntil = '';
  if (await isDamaged(path)) {
    yield* fromFiles();
    sentUntil = latest;
  }
  try {
    for await (const frames of answer) {
      const newFrames = frames.filter((frame) => {
        const at = timeOf(frame);
        if (at > latest) latest = at;
        return at > sentUntil;
      });
      if (newFrames.length > 0) yield newFrames;
    }
  } catch (error) {
    if (!(error instanceof UnreadableLog)) throw error;
  }
  yield* fromFiles();
}

/** dockerode's own `logs` collects the whole log in memory unless `follow` is set. */
function openLog(docker: Dockerode, id: string, request: LogRequest): Promise<Readable> {
  const { follow, tail, since } = request;
  const options = {
    stdout: true,
    stderr: true,
    timestamps: true,
    follow,
    ...(tail !== null && { tail }),
    ...(since !== null && { since: Math.floor(Date.parse(since) / 1000) }),
  };
  const dialOptions = {
    path: `/containers/${id}/logs?`,
    method: 'GET',
    options,
    isStream: true,
    statusCodes: { 200: true },
  };
  return new Promise((resolve, reject) => {
    docker.modem.dial(dialOptions, (error, stream) =>
      error ? reject(error) : resolve(stream as Readable),
    );
  });
}

/** Reads as fast as the output is taken: a program that writes faster has to wait. */
async function forwardOutput(stream: NodeJS.ReadableStream, { stdout, stderr }: OnceStreams) {
  for await (const frames of framesOf(stream as AsyncIterable<Uint8Array>)) {
    for (const { error, bytes } of frames) await (error ? stderr : stdout)(bytes);
  }
}

/** Attaches and waits before the start, so that no output of a short run is lost. */
export async function runAttached(container: Container, streams: OnceStreams): Promise<number> {
  const { stdin } = streams;
  const attachOptions = {
    stream: true,
    hijack: true,
    stdin: stdin !== null,
    stdout: true,
    stderr: true,
  };
  const stream = await container.attach(attachOptions);
  // A program that exits before it has read all its input may break the connection. Only its exit code counts.
  const output = forwardOutput(stream, streams).catch(() => undefined);
  const removed = container.wait({ condition: 'removed' });
  removed.catch(() => undefined);
  await container.start();
  if (stdin) void pipeline(stdin, stream).catch(() => undefined);
  const [{ StatusCode }] = await Promise.all([removed, output]);
  return Number(StatusCode);
}
