// A trial tests the operator's settings with a throwaway Krill, on one node after the other. The first node's trial
// keeps its signers (Krill's key stores, such as an HSM), so that later trials show whether they reach the same keys.
import { cp, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type KrillTrial, keptSigners } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import {
  type KrillKeys,
  parseKrillSecrets,
  secretValues,
} from '@krillmanager/krill-data/krill-secrets';
import { krillEnvironment } from '../krill/krill-configuration.ts';
import { scratchKeys, withScratchKrill } from './scratch-krill.ts';

/** Krill retries an HSM for 30 s. */
const trialMs = 90_000;

interface TrialDirectories {
  /** An empty directory. */
  readonly work: string;
  /** What the Krills of earlier trials know of their signers. */
  readonly kept: string;
}

/**
 * Starts Krill with the operator's settings on empty data, and lets it use its signers.
 * @returns why that fails, without secrets; null if it works
 */
export async function tryKrill(trial: KrillTrial, { work, kept }: TrialDirectories) {
  const secrets = parseKrillSecrets(trial.secrets ?? '');
  const data = join(work, 'data');
  await mkdir(data);
  await cp(kept, data, { recursive: true });
  const signerCount = await countSigners(data);
  const refusal = await runKrill(trial, secrets, work);
  if (refusal !== null) {
    return secretValues(secrets).reduce((text, each) => text.replaceAll(each, '[secret]'), refusal);
  }
  if ((await countSigners(data)) === signerCount) return null;
  if (!trial.isFirst) return 'its signer does not have the keys that the first node has made';
  for (const name of ['keys', 'signers']) {
    await orWhenMissing(undefined, cp(join(data, name), join(kept, name), { recursive: true }));
  }
  return null;
}

/** The count grows if Krill finds none of its known keys in a signer, because it then registers a new one. */
const countSigners = async (data: string): Promise<number> =>
  (await orWhenMissing([], readdir(join(data, 'signers')))).filter((name) => name[0] !== '.')
    .length;

async function runKrill({ settings }: KrillTrial, secrets: KrillKeys, work: string) {
  const keys = scratchKeys(settings, { data: join(work, 'data'), work }, secrets);
  const log: string[] = [];
  const outcome = await withScratchKrill(
    {
      keys: forTrial(keys),
      work,
      timeoutMs: trialMs,
      environment: krillEnvironment(settings),
      onLine: (line) => log.push(line),
    },
    // Krill connects to all its signers when it first needs a key.
    (api) => api.addCa('trial'),
  );
  const errors = log.flatMap((line) => errorIn(line) ?? []);
  if ('failure' in outcome)
    return (
      errors.at(-1) ?? (outcome.exit === null ? outcome.failure : `it has exited: ${outcome.exit}`)
    );
  const unreadySigner = signersOf(keys).find(
    ({ name }) => !log.some((line) => line.includes(`Signer '${name}' is ready for use`)),
  );
  return unreadySigner
    ? `the signer "${unreadySigner['name']}" is not ready: ${errors[0] ?? noAnswer}`
    : null;
}

const noAnswer = 'its library, slot or server was not found';

const signersOf = ({ signers }: KrillKeys): readonly KrillKeys[] =>
  Array.isArray(signers) ? signers : [];

const ownSigner = { name: 'signer of this trial', type: 'OpenSSL' };

/** The configuration of a trial, in which Krill contacts no server but its signers. */
function forTrial({ testbed: _t, ...keys }: KrillKeys): KrillKeys {
  const signers = signersOf(keys);
  const names = signers.map(({ name }) => name);
  // The trial CA's key must not stay in an HSM, so a software signer becomes the default. An invalid default_signer
  // is left as it is, so that Krill reports it.
  const isChosen = names.includes(keys['default_signer'] ?? (names.length === 1 && names[0]));
  const softwareSigner = signers.find(({ type }) => /^openssl$/i.test(String(type)));
  return {
    ...keys,
    ...(isChosen && {
      signers: softwareSigner ? signers : [...signers, ownSigner],
      default_signer: (softwareSigner ?? ownSigner)['name'],
    }),
    log_level: 'info',
  };
}

/** The error in a line of Krill's log, without the name of the temporary file, which the operator does not know. */
const errorIn = (line: string): string | undefined =>
  /(?:\[ERROR\] |^Could not parse config: )(?:Error parsing config file: \S+, error: )?(.+)/.exec(
    line,
  )?.[1];

/** The main function of a trial's container. It reads the trial, and prints why it fails. */
export async function runKrillTrial(): Promise<number> {
  const trial = (await json(process.stdin)) as KrillTrial;
  const refusal = await tryKrill(trial, { work: '/tmp', kept: keptSigners });
  if (refusal !== null) process.stdout.write(refusal);
  return refusal === null ? 0 : 1;
}
