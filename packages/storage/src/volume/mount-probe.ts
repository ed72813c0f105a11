import { type Argv, CommandTimeoutError, runCommand, within } from '@krillmanager/host';

/** Whether a file system answers. `dead`: an immediate error, without a client or its bricks. */
export type ProbeResult = 'answers' | 'dead' | 'silent';

/**
 * Runs programs that may hang on the volume. While one hangs, there is no second one: it would hang
 * too, and neither can be killed.
 * @returns a function that gives null if there is no answer in time
 */
function carefulRunner() {
  let hanging: Promise<void> | null = null;
  return async (argv: Argv, givenMs: number, accept: readonly number[]) => {
    const until = performance.now() + givenMs;
    // A later caller waits for the hanging program, because it may end at any moment.
    const ended = hanging?.then(() => true);
    if (ended !== undefined && (await within(givenMs, ended)) === null) return null;
    const timeoutMs = Math.max(1, Math.round(until - performance.now()));
    try {
      return await runCommand(argv, { timeoutMs, accept });
    } catch (error) {
      if (!(error instanceof CommandTimeoutError)) throw error;
      hanging = error.ended.then(() => {
        hanging = null;
      });
      return null;
    }
  };
}

/** Asks a file system for its statistics. No cache can answer this question. */
export function mountProbe(path: string): (timeoutMs: number) => Promise<ProbeResult> {
  const run = carefulRunner();
  return async (timeoutMs) => {
    const asked = await run(['stat', '--file-system', path], timeoutMs, [1]);
    if (asked === null) return 'silent';
    return asked.exitCode === 0 ? 'answers' : 'dead';
  };
}

interface MountWatch {
  readonly probe: (timeoutMs: number) => Promise<ProbeResult>;
  readonly served: () => Promise<boolean>;
  readonly monotonicMs: () => number;
  readonly sleep: (ms: number) => Promise<unknown>;
}

const againMs = 500;

/**
 * Whether a mount answers within this many milliseconds. A client that has briefly lost its bricks,
 * or is not connected yet, gives the same error as a dead one. As long as its process lives, this
 * function waits for it.
 */
export async function comesBack(watch: MountWatch, timeoutMs: number): Promise<boolean> {
  const { probe, served, monotonicMs, sleep } = watch;
  const until = monotonicMs() + timeoutMs;
  for (let leftMs = timeoutMs; leftMs > 0; leftMs = until - monotonicMs()) {
    const answer = await probe(leftMs);
    if (answer === 'answers') return true;
    if (answer === 'dead' && !(await served())) return false;
    await sleep(againMs);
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
export function copiesProbe(mountPoint: string): () => Promise<readonly string[]> {
  const run = carefulRunner();
  // A link to the graph in use.
  const active = `${mountPoint}/.meta/graphs/active`;
  const argv: Argv = ['sh', '-c', readClients, 'sh', active];
  return async () => parseClients((await run(argv, answerTimeoutMs, grepAnswers))?.stdout ?? '');
}

/**
 * Each file is named explicitly. A search below `.meta` would ask every directory for its
 * statistics (STATFS). The client would pass that on to the bricks, and each would log a warning,
 * because it has no such directory.
 */
const readClients = `cd "$1" && exec grep -sE '^connected = 1$|^[^ []+$' \\
  ./*-client-*/private ./*-client-*/options/remote-host ./*-client-*/options/remote-subvolume`;

const said = /\/([^/]+-client-\d+)\/(?:options\/)?(private|remote-host|remote-subvolume):(.+)$/;

/** Reads "FILE:LINE" for each client of the graph: whether it is connected, and to which brick. */
export function parseClients(text: string): readonly string[] {
  const clients = new Map<string, Readonly<Record<string, string>>>();
  for (const line of text.split('\n')) {
    const [, client = '', key = '', value = ''] = said.exec(line) ?? [];
    if (client !== '') clients.set(client, { ...clients.get(client), [key]: value });
  }
  return [...clients.values()]
    .filter((client) => client.private === 'connected = 1')
    .map((client) => `${client['remote-host']}:${client['remote-subvolume']}`)
    .sort();
}
