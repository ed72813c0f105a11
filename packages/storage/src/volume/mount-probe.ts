import { type Argv, CommandTimeoutError, runCommand, within } from '@krillmanager/host';

/** Whether a file system answers. `dead`: an immediate error, without a client or its bricks. */
export type ProbeResult = 'answers' | 'dead' | 'silent';

/**
 * Runs programs that may hang on the volume. While one hangs, there is no second one: it would hang
 * too, and neither can be killed.
 * @returns a function that gives null if there is no answer in time
 */
function hangSafeRunner() {
  let hangingExit: Promise<void> | null = null;
  return async (argv: Argv, limitMs: number, accept: readonly number[]) => {
    const deadlineMs = performance.now() + limitMs;
    // A later caller waits for the hanging program, because it may exit at any moment.
    const exit = hangingExit?.then(() => true);
    if (exit !== undefined && (await within(limitMs, exit)) === null) return null;
    const timeoutMs = Math.max(1, Math.round(deadlineMs - performance.now()));
    try {
      return await runCommand(argv, { timeoutMs, accept });
    } catch (error) {
      if (!(error instanceof CommandTimeoutError)) throw error;
      hangingExit = error.ended.then(() => {
        hangingExit = null;
      });
      return null;
    }
  };
}

/** Asks a file system for its statistics. No cache can answer that call. */
export function mountProbe(path: string): (timeoutMs: number) => Promise<ProbeResult> {
  const run = hangSafeRunner();
  return async (timeoutMs) => {
    const result = await run(['stat', '--file-system', path], timeoutMs, [1]);
    if (result === null) return 'silent';
    return result.exitCode === 0 ? 'answers' : 'dead';
  };
}

interface MountWatch {
  readonly probe: (timeoutMs: number) => Promise<ProbeResult>;
  readonly served: () => Promise<boolean>;
  readonly monotonicMs: () => number;
  readonly sleep: (ms: number) => Promise<unknown>;
}

const retryMs = 500;

/**
 * Whether a mount answers within this many milliseconds. A client that has briefly lost its bricks,
 * or is not connected yet, gives the same error as a dead one. As long as its process lives, this
 * function waits for it.
 */
export async function answersWithin(watch: MountWatch, timeoutMs: number): Promise<boolean> {
  const { probe, served, monotonicMs, sleep } = watch;
  const deadlineMs = monotonicMs() + timeoutMs;
  for (let leftMs = timeoutMs; leftMs > 0; leftMs = deadlineMs - monotonicMs()) {
    const answer = await probe(leftMs);
    if (answer === 'answers') return true;
    if (answer === 'dead' && !(await served())) return false;
    await sleep(retryMs);
  }
  return false;
}

const answerTimeoutMs = 3000;
/** grep's exit codes if nothing matched, and if a file could not be read. */
const grepAnswers = [1, 2];

/**
 * The bricks to which the client of a mounted volume is connected, as its own files below `.meta`
 * show: each as "HOST:PATH", sorted. No brick is asked. Empty if the client does not answer in
 * time.
 */
export function connectedBricksProbe(mountPoint: string): () => Promise<readonly string[]> {
  const run = hangSafeRunner();
  // A link to the graph in use.
  const activeGraph = `${mountPoint}/.meta/graphs/active`;
  const argv: Argv = ['sh', '-c', readClients, 'sh', activeGraph];
  return async () => parseClients((await run(argv, answerTimeoutMs, grepAnswers))?.stdout ?? '');
}

/**
 * Each file is named explicitly. A search below `.meta` would ask every directory for its
 * statistics (STATFS). The client would pass that on to the bricks, and each would log a warning,
 * because it has no such directory.
 */
const readClients = `cd "$1" && exec grep -sE '^connected = 1$|^[^ []+$' \\
  ./*-client-*/private ./*-client-*/options/remote-host ./*-client-*/options/remote-subvolume`;

const clientLinePattern =
  /\/([^/]+-client-\d+)\/(?:options\/)?(private|remote-host|remote-subvolume):(.+)$/;

/** Reads "FILE:LINE" for each client of the graph: whether it is connected, and to which brick. */
export function parseClients(text: string): readonly string[] {
  const clients = new Map<string, Readonly<Record<string, string>>>();
  for (const line of text.split('\n')) {
    const [, client = '', key = '', value = ''] = clientLinePattern.exec(line) ?? [];
    if (client !== '') clients.set(client, { ...clients.get(client), [key]: value });
  }
  return [...clients.values()]
    .filter((client) => client.private === 'connected = 1')
    .map((client) => `${client['remote-host']}:${client['remote-subvolume']}`)
    .sort();
}
