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
} from '@krillmanager/core';
import { readSecretFile, unfit } from '@krillmanager/host';
import { readCertificates, readPair } from '@krillmanager/tls/certificates/read-pair';

export interface GivenFiles {
  readonly adminToken?: Secret;
  readonly certificate?: GivenCertificate;
  readonly acmeFiles?: AcmeFiles;
}

const shortestToken = 16;

/**
 * Reads the files that the configuration names.
 * @throws UserError (usage) with all their faults
 */
export async function readGivenFiles(
  { krill, tls, domains, publication }: Configuration,
  { pair = true, token = true }: { readonly pair?: boolean; readonly token?: boolean } = {},
): Promise<GivenFiles> {
  const names = [...new Set(Object.values(domains))];
  const file = token ? krill.adminTokenFile : undefined;
  const given = await allOrFaults<GivenFiles>([
    ...(file === undefined ? [] : [tokenIn(file).then((adminToken) => ({ adminToken }))]),
    ...(tls.mode === 'own' && pair ? [pairOf(tls, names)] : []),
    ...(tls.mode === 'acme' && pair ? [acmeFilesOf(tls)] : []),
    ...(publication.mode === 'mirror' ? [originAuthorities(publication).then(() => ({}))] : []),
  ]);
  return Object.assign({}, ...given);
}

async function pairOf(files: PairFiles, names: readonly string[]): Promise<GivenFiles> {
  const served = await readFile(`${paths.serving}/tls/server.pem`, 'utf8').catch(() => '');
  return { certificate: await readPair(files, names, served) };
}

async function acmeFilesOf(tls: Extract<TlsSettings, { mode: 'acme' }>): Promise<GivenFiles> {
  const [authority = null, eabKey = null] = await allOrFaults([
    tls.authority === undefined ? none : readCertificates('tls.authority', tls.authority),
    tls.eabKeyFile === undefined ? none : accountBinding(tls.eabKeyFile),
  ]);
  return { acmeFiles: { authority, eabKey } };
}

export const originAuthorities = ({ originAuthority }: { readonly originAuthority: string }) =>
  readCertificates('publication.originAuthority', originAuthority);

const none = Promise.resolve(null);

async function accountBinding(file: string): Promise<string> {
  const text = (await readSecretFile('tls.eabKeyFile', file)).trim();
  if (/^[\w-]+=*$/.test(text)) return text;
  throw unfit(
    `tls.eabKeyFile: ${file} holds no HMAC key in base64url`,
    'write the key that your ACME provider gave you, on one line',
  );
}

async function tokenIn(file: string): Promise<Secret> {
  const text = (await readSecretFile('krill.adminTokenFile', file)).trim();
  if (/^[\x21-\x7e]+$/.test(text) && text.length >= shortestToken && !/["\\]/.test(text)) {
    return new Secret(text);
  }
  throw unfit(
    `krill.adminTokenFile: ${file} holds no token`,
    `write one line of ${shortestToken} printable characters or more, without space, " and \\: openssl rand -hex 32 > ${file}`,
  );
}
