import { cp, mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { type KrillTrial, messageOf } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { stringify } from 'smol-toml';
import { unless } from '../abortable.ts';
import { awaitAnswer } from '../initialise.ts';
import { krillEnvironment, krillKeys } from '../krill-configuration.ts';
import { startKrill } from '../krill-process.ts';
import { type KrillKeys, parseKrillSecrets, secretValues } from '../krill-secrets.ts';

/**
 * `onVolume.trialSigners` as the container of a trial sees it. The image must not have this
 * directory, because a tmpfs over it would take its mode.
 */
export const keptSigners = '/kept-signers';

/** Krill asks an HSM again for 30 s. */
const trialMs = 90_000;

interface TrialPlaces {
  /** An empty directory. */
  readonly work: string;
  /** What the Krills of earlier trials know of their signers. */
  readonly kept: string;
}

/**
 * Starts Krill with the operator's settings on empty data, and lets it use its signers.
 * @returns why that fails, without secrets; null if it works
 */
export async function tryKrill(trial: KrillTrial, { work, kept }: TrialPlaces) {
  const secrets = parseKrillSecrets(trial.secrets ?? '');
  const data = join(work, 'data');
  await mkdir(data);
  await cp(kept, data, { recursive: true });
  const known = await countSigners(data);
  const refusal = await runKrill(trial, secrets, work);
  if (refusal !== null) {
    return secretValues(secrets).reduce((text, each) => text.replaceAll(each, '[secret]'), refusal);
  }
  if ((await countSigners(data)) === known) return null;
  if (!trial.isFirst) return 'its signer does not have the keys that the first node has made';
  for (const name of ['keys', 'signers']) {
    await orWhenMissing(undefined, cp(join(data, name), join(kept, name), { recursive: true }));
  }
  return null;
}

/** Krill registers a signer that has none of the keys that it knows. */
const countSigners = async (data: string): Promise<number> =>
  (await orWhenMissing([], readdir(join(data, 'signers')))).filter((name) => name[0] !== '.')
    .length;

async function runKrill({ settings }: KrillTrial, secrets: KrillKeys, work: string) {
  const places = { data: join(work, 'data'), socket: join(work, 'sock'), pid: join(work, 'pid') };
  const keys = krillKeys(settings, {
    places,
    adminToken: 'unused',
    secrets,
    secondsBetweenSerials: 0,
  });
  const configuration = join(work, 'krill.conf');
  await writeFile(configuration, stringify(forTrial(keys)), { mode: 0o600 });
  const log: string[] = [];
  const environment = krillEnvironment(settings);
  const krill = startKrill(configuration, { environment, onLine: (line) => log.push(line) });
  const over = new AbortController();
  void krill.ended.then(({ how }) => over.abort(new Error(`it has exited: ${how}`)));
  const wanted = AbortSignal.any([over.signal, AbortSignal.timeout(trialMs)]);
  const failure = await unless(wanted, makeKey(places.socket, wanted)).then(() => null, messageOf);
  krill.kill();
  await krill.ended;
  // The last lines may still be in the pipe.
  await pause(200);
  const errors = log.flatMap((line) => errorIn(line) ?? []);
  if (failure !== null) return errors.at(-1) ?? failure;
  const unready = signersOf(keys).find(
    ({ name }) => !log.some((line) => line.includes(`Signer '${name}' is ready for use`)),
  );
  return unready ? `the signer "${unready['name']}" is not ready: ${errors[0] ?? noAnswer}` : null;
}

const noAnswer = 'its library, slot or server was not found';

const signersOf = ({ signers }: KrillKeys): readonly KrillKeys[] =>
  Array.isArray(signers) ? signers : [];

const ownSigner = { name: 'signer of this trial', type: 'OpenSSL' };

/** It asks no server but its signers, and no client can reach it. */
function forTrial({ testbed: _t, benchmark: _b, ...keys }: KrillKeys): KrillKeys {
  const { rfc8181_log_dir: _p, rfc6492_log_dir: _q, ...others } = keys;
  const signers = signersOf(keys);
  const names = signers.map(({ name }) => name);
  // The CA's key must not stay in an HSM. If the operator's choice is wrong, Krill has to say so.
  const isChosen = names.includes(keys['default_signer'] ?? (names.length === 1 && names[0]));
  const software = signers.find(({ type }) => /^openssl$/i.test(String(type)));
  return {
    ...others,
    ...(isChosen && {
      signers: software ? signers : [...signers, ownSigner],
      default_signer: (software ?? ownSigner)['name'],
    }),
    ip: '127.0.0.1',
    port: 0,
    https_mode: 'disable',
    log_level: 'info',
    bgp_riswhois_enabled: false,
  };
}

/** Krill connects to all its signers when it first needs a key. */
async function makeKey(socketPath: string, wanted: AbortSignal): Promise<void> {
  const api = krillApi(overSocket(socketPath, trialMs));
  await awaitAnswer(api.health, wanted);
  await api.addCa('trial');
}

/** Without the name of the temporary file, which the operator does not know. */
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
