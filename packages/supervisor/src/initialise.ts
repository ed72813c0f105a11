// Initialises a new Krill: its repository and CA, or a test bed.
//
// Invariant: the volume records "initialising" before Krill's first start, and "initialised" only after
// the last command.
import { rm, writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterSettings, type KrillSettings, repositoryUris } from '@krillmanager/core';
import { writeDurably } from '@krillmanager/host';
import { ifAnswered, type KrillApi } from '@krillmanager/krill-api';
import { krillc } from './krill/krill-process.ts';
import type { KrillPaths } from './paths.ts';

const pollEveryMs = 100;

/** Consumes the one-time permit of `krillmanager init`. If Krill dies from here on, "initialising" stays recorded. */
export async function beginInitialisation(
  paths: KrillPaths,
  { krill: { mode } }: ClusterSettings,
  signal: AbortSignal,
): Promise<void> {
  const state = JSON.stringify({ state: 'initialising', mode });
  await writeDurably(paths.state, state, { mode: 0o600, signal });
  await rm(paths.permit, { force: true });
}

interface Initialisation {
  readonly paths: KrillPaths;
  readonly settings: ClusterSettings;
  readonly api: KrillApi;
  /** An earlier initialisation died, and some of its commands may be done. */
  readonly resumed: boolean;
  /** Aborted if Krill has exited. */
  readonly signal: AbortSignal;
}

/** Creates what the mode needs in the running Krill, then records the state on the volume. */
export async function completeInitialisation(initialisation: Initialisation): Promise<void> {
  const { paths, settings, api, signal } = initialisation;
  const { krill } = settings;
  if (krill.mode === 'testbed') await keepTrustAnchor(paths.trustAnchor, api, signal);
  else await makeRepositoryAndCa(krill, initialisation);
  const state = JSON.stringify({ state: 'initialised' });
  await writeDurably(paths.state, state, { mode: 0o600, signal });
}

/** Krill listens once its data is ready. With a test bed, all its CAs and ROAs exist then. */
export async function awaitAnswer<T>(run: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    signal.throwIfAborted();
    const answer = await ifAnswered(run());
    if (answer !== null) return answer;
    await pause(pollEveryMs);
  }
}

export async function keepTrustAnchor(directory: string, api: KrillApi, signal: AbortSignal) {
  const locator = await awaitAnswer(() => api.trustAnchor('ta.tal'), signal);
  const certificate = await awaitAnswer(() => api.trustAnchor('ta.cer'), signal);
  const writeOptions = { mode: 0o644, signal };
  const base64 = certificate.toString('base64');
  await writeDurably(`${directory}/ta.cer.b64`, base64, writeOptions);
  await writeDurably(`${directory}/ta.tal`, locator.toString('utf8'), writeOptions);
}

/**
 * Creates the repository and the CA, as far as the mode has them. Skips each command that an earlier,
 * interrupted run completed.
 */
async function makeRepositoryAndCa(
  krill: Exclude<KrillSettings, { mode: 'testbed' }>,
  { paths, settings, resumed, signal }: Initialisation,
): Promise<void> {
  const run = (argv: readonly string[]) => krillc(argv, signal);
  // Probes for the results of an interrupted run. On a first run, it returns false without calling krillc.
  const succeeds = async (argv: readonly string[]) =>
    resumed && (await run(argv).then(...asBoolean));
  // The socket appears a moment after the port.
  await awaitAnswer(() => run(['health']), signal);
  const publishers = ['pubserver', 'publishers'];
  const hasRepository = async () =>
    (await succeeds([...publishers, 'list'])) && succeeds(['pubserver', 'server', 'stats']);
  if (krill.mode !== 'third-party' && !(await hasRepository())) {
    // Krill may have stored only the first of a repository's two records. "clear" is safe: Krill
    // refuses it if there are publishers.
    await succeeds(['pubserver', 'server', 'clear']);
    const { rrdp, rsync } = repositoryUris(settings);
    await run(['pubserver', 'server', 'init', '--rrdp', rrdp, '--rsync', rsync]);
  }
  if (krill.mode === 'repository') return;
  const { ca, mode } = krill;
  const listsCa = async (argv: readonly string[]) =>
    resumed && handles(await run([...json, ...argv])).includes(ca);
  if (!(await listsCa(['list']))) await run(['add', '--ca', ca]);
  if (mode === 'third-party') return;
  if (await succeeds(['repo', 'show', '--ca', ca])) return;
  // Passed as a file, because krillc opens its input by name, and a pipe of Node has none.
  const { exchange } = paths;
  const publish = async (): Promise<string> => {
    if (await listsCa([...publishers, 'list'])) {
      return run([...publishers, 'response', '--publisher', ca]);
    }
    await writeFile(exchange, await run(['repo', 'request', '--ca', ca]));
    return run([...publishers, 'add', '--request', exchange]);
  };
  await writeFile(exchange, await publish());
  await run(['repo', 'configure', '--ca', ca, '--response', exchange]);
}

const json = ['--format', 'json'];
const asBoolean = [() => true, () => false] as const;

/** The handles in lists that krillc 0.16 prints, such as {"cas": [{"handle": …}]}. */
function handles(text: string): readonly string[] {
  const lists = Object.values(JSON.parse(text) as Record<string, readonly { handle: string }[]>);
  return lists.flat().map(({ handle }) => handle);
}
