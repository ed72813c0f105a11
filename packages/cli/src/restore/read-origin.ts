import { join } from 'node:path';
import {
  type Configuration,
  openSettings,
  parseConfiguration,
  settingsOfUris,
  UserError,
} from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';
import { listCas, openBackup, readRepositoryUris } from '@krillmanager/krill-data';
import { appliedText } from '../configuration/applied-text.ts';

/** Where a backup comes from, so that a new cluster can take it. */
export interface BackupOrigin {
  readonly file: string;
  readonly configuration: Configuration;
  /** The configuration file of its cluster; null if the data is from a plain Krill. */
  readonly text: string | null;
  /** All CAs of a plain Krill. */
  readonly cas: readonly string[];
}

/**
 * Reads from a backup, or from a plain Krill's data, which cluster can take it.
 * @param work an empty directory
 * @throws UserError if it is damaged, or something else
 */
export async function readOrigin(file: string, work: string): Promise<BackupOrigin> {
  const { data } = await openBackup(file, work);
  const config = join(data, '../../config');
  const settings = await orWhenMissing(null, readText(join(config, 'settings.json')));
  if (settings === null) return plainOrigin(file, data);
  const kept = await orWhenMissing(null, readText(join(config, 'krillmanager.yaml')));
  const text = appliedText(openSettings(JSON.parse(settings)), kept);
  const { krill, ...others } = parseConfiguration({ file: { name: file, text } });
  // The file with the token may be lost. The new cluster makes another token.
  const { adminTokenFile: _, ...withoutFile } = krill;
  return { file, configuration: { ...others, krill: withoutFile }, text, cas: [] };
}

async function plainOrigin(file: string, data: string): Promise<BackupOrigin> {
  const cas = await listCas(data);
  const [ca = 'ca'] = cas;
  const found = await repositorySettings(data);
  const mode = found === null ? 'third-party' : 'own';
  const domains = found === null ? 'example.net' : { ...found.domains, krill: found.domains.rrdp };
  const defaults = { ...found, domains, krill: { mode, ca }, tls: { mode: 'private' } };
  return { file, configuration: parseConfiguration({ file: null, defaults }), text: null, cas };
}

/** What every certificate of a Krill contains; null if it has no repository. */
async function repositorySettings(data: string) {
  const uris = await readRepositoryUris(data);
  if (uris === null) return null;
  const found = settingsOfUris(uris);
  if (found !== null) return found;
  throw new UserError(`its repository is ${uris.rrdp} and ${uris.rsync}`, {
    hint: 'a cluster serves only https://NAME[:PORT]/[PATH/] and rsync://NAME/MODULE/',
  });
}
