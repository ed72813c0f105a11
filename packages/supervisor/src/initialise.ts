import { rm, writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterSettings, type KrillSettings, repositoryUris } from '@krillmanager/core';
import { writeDurably } from '@krillmanager/host';
import type { KrillApi } from '@krillmanager/krill-api';
import { ifAnswered } from '@krillmanager/krill-api';
import { krillc } from './krill/krill-process.ts';
import type { KrillPaths } from './paths.ts';

const askEveryMs = 100;

/** Uses the one-shot permit. If Krill dies from here on, "initialising" and the mode remain. */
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
  const { paths, settings, signal } = initialisation;
  const { krill } = settings;
  if (krill.mode === 'testbed') await keepTrustAnchor(initialisation);
  else await makeRepositoryAndCa(krill, initialisation);
  const state = JSON.stringify({ state: 'initialised' });
  await writeDurably(paths.state, state, { mode: 0o600, signal });
}

/** Krill listens once its data is ready. With a test bed, all its CAs and ROAs exist then. */
export async function awaitAnswer<T>(ask: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    signal.throwIfAborted();
    const answered = await ifAnswered(ask());
    if (answered !== null) return answered;
    await pause(askEveryMs);
  }
}

export async function keepTrustAnchor({
  paths,
  api,
  signal,
}: Pick<Initialisation, 'api' | 'signal'> & {
  readonly paths: Pick<KrillPaths, 'trustAnchor'>;
}): Promise<void> {
  const locator = await awaitAnswer(() => api.trustAnchor('ta.tal'), signal);
  const certificate = await awaitAnswer(() => api.trustAnchor('ta.cer'), signal);
  const published = { mode: 0o644, signal };
  const encoded = certificate.toString('base64');
  await writeDurably(`${paths.trustAnchor}/ta.cer.b64`, encoded, published);
  await writeDurably(`${paths.trustAnchor}/ta.tal`, locator.toString('utf8'), published);
}

/** Makes those that the mode has. Skips each command that an earlier, interrupted run completed. */
async function makeRepositoryAndCa(
  krill: Exclude<KrillSettings, { mode: 'testbed' }>,
  { paths, settings, resumed, signal }: Initialisation,
): Promise<void> {
  const ask = (argv: readonly string[]) => krillc(argv, signal);
  const succeeds = async (argv: readonly string[]) => resumed && (await ask(argv).then(...yesOrNo));
  // The socket appears a moment after the port.
  await awaitAnswer(() => ask(['health']), signal);
  const publishers = ['pubserver', 'publishers'];
  const hasRepository = async () =>
    (await succeeds([...publishers, 'list'])) && succeeds(['pubserver', 'server', 'stats']);
  if (krill.mode !== 'third-party' && !(await hasRepository())) {
    // Krill may have stored only the first of its two parts. It clears no repository with publishers.
    await succeeds(['pubserver', 'server', 'clear']);
    const { rrdp, rsync } = repositoryUris(settings);
    await ask(['pubserver', 'server', 'init', '--rrdp', rrdp, '--rsync', rsync]);
  }
  if (krill.mode === 'repository') return;
  const { ca, mode } = krill;
  const lists = async (argv: readonly string[]) =>
    resumed && handles(await ask([...json, ...argv])).includes(ca);
  if (!(await lists(['list']))) await ask(['add', '--ca', ca]);
  if (mode === 'third-party') return;
  if (await succeeds(['repo', 'show', '--ca', ca])) return;
  // Passed as a file, because krillc opens its input by name, and a pipe of Node has none.
  const { exchange } = paths;
  const publish = async (): Promise<string> => {
    if (await lists([...publishers, 'list'])) {
      return ask([...publishers, 'response', '--publisher', ca]);
    }
    await writeFile(exchange, await ask(['repo', 'request', '--ca', ca]));
    return ask([...publishers, 'add', '--request', exchange]);
  };
  await writeFile(exchange, await publish());
  await ask(['repo', 'configure', '--ca', ca, '--response', exchange]);
}

const json = ['--format', 'json'];
const yesOrNo = [() => true, () => false] as const;

/** The handles in lists that krillc 0.16 prints, such as {"cas": [{"handle": …}]}. */
function handles(text: string): readonly string[] {
  const lists = Object.values(JSON.parse(text) as Record<string, readonly { handle: string }[]>);
  return lists.flat().map(({ handle }) => handle);
}
