import { readFile } from 'node:fs/promises';
import {
  type AcmeFiles,
  allOrFaults,
  type Configuration,
  type GivenCertificate,
  type PairFiles,
  paths,
  Secret,
  type TlsSettings,
  usageError,
} from '@krillmanager/core';
import { readGivenFile, readSecretFile } from '@krillmanager/host';
import { readCertificates, readPair } from '@krillmanager/tls/certificates/read-pair';

export interface GivenFiles {
  readonly adminToken?: Secret;
  readonly certificate?: GivenCertificate;
  readonly acmeFiles?: AcmeFiles;
}

const minTokenLength = 16;

/** The texts of files that are not written yet, by their paths. */
type DraftFiles = ReadonlyMap<string, Secret>;

export const withDraftFiles =
  (draftFiles: DraftFiles, read: typeof readGivenFile): typeof readGivenFile =>
  async (key, file) =>
    draftFiles.get(file)?.reveal() ?? read(key, file);

/**
 * Reads the files that the configuration names. `pair: false` skips those for TLS, `token: false` the admin token's.
 * @throws UserError (usage) with all their faults
 */
export async function readGivenFiles(
  { krill, tls, domains, publication }: Configuration,
  {
    pair = true,
    token = true,
    draftFiles = new Map(),
  }: { readonly pair?: boolean; readonly token?: boolean; readonly draftFiles?: DraftFiles } = {},
): Promise<GivenFiles> {
  const names = [...new Set(Object.values(domains))];
  const file = token ? krill.adminTokenFile : undefined;
  const parts = await allOrFaults<GivenFiles>([
    ...(file === undefined ? [] : [tokenIn(file).then((adminToken) => ({ adminToken }))]),
    ...(tls.mode === 'own' && pair ? [certificateAndKeyOf(tls, names, draftFiles)] : []),
    ...(tls.mode === 'acme' && pair ? [acmeFilesOf(tls, draftFiles)] : []),
    ...(publication.mode === 'mirror' ? [originAuthorities(publication).then(() => ({}))] : []),
  ]);
  return Object.assign({}, ...parts);
}

async function certificateAndKeyOf(
  files: PairFiles,
  names: readonly string[],
  draftFiles: DraftFiles,
): Promise<GivenFiles> {
  const served = await readFile(`${paths.serving}/tls/server.pem`, 'utf8').catch(() => '');
  return {
    certificate: await readPair(files, names, served, withDraftFiles(draftFiles, readGivenFile)),
  };
}

async function acmeFilesOf(
  tls: Extract<TlsSettings, { mode: 'acme' }>,
  draftFiles: DraftFiles,
): Promise<GivenFiles> {
  const read = withDraftFiles(draftFiles, readGivenFile);
  const [tlsCa = null, eabKey = null] = await allOrFaults([
    tls.authority === undefined ? noFile : readCertificates('tls.authority', tls.authority, read),
    tls.eabKeyFile === undefined ? noFile : accountBinding(tls.eabKeyFile, draftFiles),
  ]);
  return { acmeFiles: { authority: tlsCa, eabKey } };
}

export const originAuthorities = ({ originAuthority }: { readonly originAuthority: string }) =>
  readCertificates('publication.originAuthority', originAuthority);

const noFile = Promise.resolve(null);

async function accountBinding(file: string, draftFiles: DraftFiles): Promise<string> {
  const text = (await withDraftFiles(draftFiles, readSecretFile)('tls.eabKeyFile', file)).trim();
  if (/^[\w-]+=*$/.test(text)) return text;
  throw usageError(
    `tls.eabKeyFile: ${file} holds no HMAC key in base64url`,
    'write the key that your ACME provider gave you, on one line',
  );
}

async function tokenIn(file: string): Promise<Secret> {
  const text = (await readSecretFile('krill.adminTokenFile', file)).trim();
  if (/^[\x21-\x7e]+$/.test(text) && text.length >= minTokenLength && !/["\\]/.test(text)) {
    return new Secret(text);
  }
  throw usageError(
    `krill.adminTokenFile: ${file} holds no token`,
    `write one line of ${minTokenLength} printable characters or more, without space, " and \\: openssl rand -hex 32 > ${file}`,
  );
}
