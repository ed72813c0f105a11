import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { DryRun } from '@krillmanager/core';
import { type ClusterSettings, dryRunPaths, hourMs, withErrorContext } from '@krillmanager/core';
import type { KrillApi } from '@krillmanager/krill-api';
import { adoptRepository, listCas } from '@krillmanager/krill-data';
import type { KrillKeys } from '@krillmanager/krill-data/krill-secrets';
import { keepTrustAnchor } from '../initialise.ts';
import { exerciseKrill } from './exercise-krill.ts';
import { scratchKeys, withScratchKrill } from './scratch-krill.ts';

/**
 * Starts Krill on a copy of data. Each CA must load, and those that publish in this Krill publish. The
 * caller keeps this Krill off the network, because it would talk to the real parents.
 * @param exercises whether to also make the supervisor's usual calls, such as adding a ROA
 */
export async function dryRunKrill(
  settings: ClusterSettings,
  { data, trustAnchor, work }: typeof dryRunPaths,
  exercises = false,
): Promise<DryRun> {
  // Test the operator's keys, which another version may refuse; but not logins and signers, which are unreachable.
  const testedEntries = Object.entries(exercises ? (settings.krill.settings ?? {}) : {}).filter(
    ([key]) => !/^auth_|signers?$|^rrdp_delta_interval/.test(key),
  );
  const overrides = { settings: Object.fromEntries(testedEntries), bgp: false };
  const testSettings = { ...settings, krill: { ...settings.krill, ...overrides } };
  const keys: KrillKeys = { ...scratchKeys(testSettings, { data, work }), log_level: 'warn' };
  await adoptRepository(data, AbortSignal.timeout(hourMs), join(data, 'repo'));
  let lastError: string | undefined;
  const onLine = (line: string): void => {
    lastError = /\[ERROR\] (.+)/.exec(line)?.[1] ?? (/panicked/.test(line) ? line : lastError);
  };
  const tryAll = async (api: KrillApi, signal: AbortSignal): Promise<DryRun> => {
    const address = String(keys['service_uri']);
    const { publishing: publishingCas, warnings } = await tryCas(await listCas(data), api, address);
    if (settings.krill.mode === 'repository') await tryRepository(api);
    if (settings.krill.mode === 'testbed') await keepTrustAnchor(trustAnchor, api, signal);
    if (!exercises) return { refusal: null, warnings };
    const withRoa = await exerciseKrill({ paths: { data }, api }, settings, publishingCas, signal);
    return { refusal: null, warnings, withRoa };
  };
  const outcome = await withScratchKrill({ keys, work, timeoutMs: hourMs, onLine }, tryAll);
  if ('value' in outcome) return outcome.value;
  const { failure, exit } = outcome;
  return { refusal: exit === null ? failure : `it exits: ${lastError ?? exit}`, warnings: [] };
}

/** In the other modes, the CAs test the repository when they publish. */
const tryRepository = (api: KrillApi) =>
  withErrorContext(
    'its repository does not load',
    Promise.all([api.publishers(), api.repositoryStats()]),
  );

async function tryCas(cas: readonly string[], api: KrillApi, address: string) {
  const publishingCas: string[] = [];
  for (const ca of cas) {
    const info = await withErrorContext(`CA ${ca} does not load`, api.ca(ca));
    if (info.repo_info === null) continue;
    const { contact } = await api.repository(ca);
    if (!contact.server_info.service_uri.startsWith(address)) continue;
    publishingCas.push(ca);
    await api.sync(ca, 'repo');
  }
  const warnings: string[] = [];
  for (const ca of publishingCas) {
    const why = await whyNotPublished(ca, api);
    if (why !== null) warnings.push(`CA ${ca} does not publish: ${why}`);
  }
  return { publishing: publishingCas, warnings };
}

/** Krill does one task at a time, and may first renew the manifests of all CAs. */
async function whyNotPublished(ca: string, api: KrillApi): Promise<string | null> {
  for (;;) {
    const result = (await api.repositoryStatus(ca)).last_exchange?.result;
    if (result !== undefined) return result === 'Success' ? null : String(result.Failure?.msg);
    await pause(200);
  }
}

/** The main function of a dry run's container. It reads the settings, and prints the result. */
export async function dryRunCommand(argv: readonly string[]): Promise<number> {
  const settings = (await json(process.stdin)) as ClusterSettings;
  const result = await dryRunKrill(settings, dryRunPaths, argv.includes('exercise'));
  process.stdout.write(JSON.stringify(result));
  return 0;
}
