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

const shortestToken = 16;

/** The texts of files that are not written yet, by their paths. */
type StandIns = ReadonlyMap<string, Secret>;

export const withStandIns =
  (standIns: StandIns, read: typeof readGivenFile): typeof readGivenFile =>
  async (key, file) =>
    standIns.get(file)?.reveal() ?? read(key, file);

/**
 * Reads the files that the configuration names.
 * @throws UserError (usage) with all their faults
 */
export async function readGivenFiles(
  { krill, tls, domains, publication }: Configuration,
  {
    pair = true,
    token = true,
    standIns = new Map(),
  }: { readonly pair?: boolean; readonly token?: boolean; readonly standIns?: StandIns } = {},
): Promise<GivenFiles> {
  const names = [...new Set(Object.values(domains))];
  const file = token ? krill.adminTokenFile : undefined;
  const given = await allOrFaults<GivenFiles>([
    ...(file === undefined ? [] : [tokenIn(file).then((adminToken) => ({ adminToken }))]),
    ...(tls.mode === 'own' && pair ? [pairOf(tls, names, standIns)] : []),
    ...(tls.mode === 'acme' && pair ? [acmeFilesOf(tls, standIns)] : []),
    ...(publication.mode === 'mirror' ? [originAuthorities(publication).then(() => ({}))] : []),
  ]);
  return Object.assign({}, ...given);
}

async function pairOf(
  files: PairFiles,
  names: readonly string[],
  standIns: StandIns,
): Promise<GivenFiles> {
  const served = await readFile(`${paths.serving}/tls/server.pem`, 'utf8').catch(() => '');
  return {
    certificate: await readPair(files, names, served, withStandIns(standIns, readGivenFile)),
  };
}

async function acmeFilesOf(
  tls: Extract<TlsSettings, { mode: 'acme' }>,
  standIns: StandIns,
): Promise<GivenFiles> {
  const read = withStandIns(standIns, readGivenFile);
  const [tlsCa = null, eabKey = null] = await allOrFaults([
    tls.authority === undefined ? none : readCertificates('tls.authority', tls.authority, read),
    tls.eabKeyFile === undefined ? none : accountBinding(tls.eabKeyFile, standIns),
  ]);
  return { acmeFiles: { authority: tlsCa, eabKey } };
}

export const originAuthorities = ({ originAuthority }: { readonly originAuthority: string }) =>
  readCertificates('publication.originAuthority', originAuthority);

const none = Promise.resolve(null);

async function accountBinding(file: string, standIns: StandIns): Promise<string> {
  const text = (await withStandIns(standIns, readSecretFile)('tls.eabKeyFile', file)).trim();
  if (/^[\w-]+=*$/.test(text)) return text;
  throw usageError(
    `tls.eabKeyFile: ${file} holds no HMAC key in base64url`,
    'write the key that your ACME provider gave you, on one line',
  );
}

async function tokenIn(file: string): Promise<Secret> {
  const text = (await readSecretFile('krill.adminTokenFile', file)).trim();
  if (/^[\x21-\x7e]+$/.test(text) && text.length >= shortestToken && !/["\\]/.test(text)) {
    return new Secret(text);
  }
  throw usageError(
    `krill.adminTokenFile: ${file} holds no token`,
    `write one line of ${shortestToken} printable characters or more, without space, " and \\: openssl rand -hex 32 > ${file}`,
  );
}
