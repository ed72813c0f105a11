import { generateKeyPair, randomUUID } from 'node:crypto';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  type Certificates,
  dayMs,
  type Ip,
  isIp,
  type KeyPair,
  Secret,
  UserError,
} from '@krillmanager/core';
import { type Argv, runCommand } from '@krillmanager/host';
import { thumbprintOf } from '../acme/account-key.ts';
import { inspectCertificate, isSignedBy } from './certificate-names.ts';
import { firstToExpire } from './chain-expiry.ts';
import { chainIn } from './read-pair.ts';

export interface OpensslOptions {
  /** The directory for keys while openssl reads them. On a tmpfs, no key reaches a disk. */
  readonly scratch?: string;
  /** Milliseconds since the epoch. */
  readonly now?: () => number;
}

/** Certificates are valid from this long ago, because the clocks of clients differ. */
const backdatedMs = 5 * 60_000;
const commonNameLength = 64;
const writableTmpfs = process.getuid?.() === 0 ? '/run' : '/dev/shm';

interface Scratch {
  readonly dir: string;
  readonly nowMs: number;
}

/** Creates certificates with the openssl program (1.1.1 or newer), and keys in this process. */
export function opensslCertificates({
  scratch = writableTmpfs,
  now = Date.now,
}: OpensslOptions = {}): Certificates {
  const within = <T>(work: (scratch: Scratch) => Promise<T>) => inScratch(scratch, now(), work);
  return {
    issueCa: (commonName, days, key) =>
      within((at) => issue(at, null, { commonName, extensions: caExtensions, key }, days)),
    server: async (tlsCa, names, days) => {
      const commonName = names.find((name) => name.length <= commonNameLength) ?? 'server';
      const request = { commonName, extensions: serverExtensions(names) };
      return within((at) => issue(at, tlsCa, request, days));
    },
    inspect: async (certificate) => inspectChain(certificate),
    accountKey: async () => {
      const key = await newKey();
      return { key: new Secret(key), thumbprint: thumbprintOf(key) };
    },
    isSignedBy: async (signer, certificate) => isSignedBy(signer, certificate),
  };
}

/** Creates a temporary directory for keys, and removes it after the work. */
export async function inScratch<T>(
  parent: string,
  nowMs: number,
  work: (scratch: Scratch) => Promise<T>,
): Promise<T> {
  await using directory = await mkdtempDisposable(join(parent, 'krillmanager-key-'));
  return await work({ dir: directory.path, nowMs });
}

/** Signed by the TLS CA, or by its own key if there is none. */
export async function issue(
  at: Scratch,
  tlsCa: KeyPair | null,
  { commonName, extensions, key: existingKey }: CertificateRequest,
  days: number,
): Promise<KeyPair> {
  const key = existingKey?.reveal() ?? (await newKey());
  await makeRequest(at, key, commonName);
  await signRequest(at, tlsCa, extensions, days);
  const certificate = await readFile(join(at.dir, 'certificate'), 'utf8');
  return { certificate, key: new Secret(key) };
}

function inspectChain(pem: string) {
  const [facts, chain] = [inspectCertificate(pem), chainIn(pem)];
  const expiryMs = chain === null ? facts.notAfterMs : firstToExpire(chain).validToDate.getTime();
  return { ...facts, ...(expiryMs < facts.notAfterMs && { issuerNotAfterMs: expiryMs }) };
}

const writeSecret = (path: string, content: string): Promise<void> =>
  writeFile(path, content, { mode: 0o600 });

async function newKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' });
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}

async function makeRequest({ dir }: Scratch, key: string, commonName: string): Promise<string> {
  await writeSecret(join(dir, 'key'), key);
  const subject = `/CN=${commonName.replaceAll(/[\\/+=]/g, '\\$&')}`;
  const files = ['-key', `${dir}/key`, '-out', `${dir}/request`];
  await runCommand(['openssl', 'req', '-new', '-utf8', '-batch', '-subj', subject, ...files]);
  return readFile(join(dir, 'request'), 'utf8');
}

/** @param subject openssl options that override the request's subject. If given, the caller must detect a failure */
async function signRequest(
  { dir, nowMs }: Scratch,
  tlsCa: KeyPair | null,
  extensions: readonly string[],
  days: number,
  subject: readonly string[] = [],
) {
  const at = (name: string) => join(dir, name);
  const signer = tlsCa === null ? at('key') : at('authority.key');
  if (tlsCa !== null) {
    await writeSecret(signer, tlsCa.key.reveal());
    await writeFile(at('authority.pem'), tlsCa.certificate);
  }
  await writeFile(at('index'), '');
  await writeFile(at('config'), caConfig(dir, extensions));
  const issuer = tlsCa === null ? ['-selfsign'] : ['-cert', at('authority.pem')];
  const from = generalizedTime(nowMs - backdatedMs);
  const validity = ['-startdate', from, '-enddate', generalizedTime(nowMs + days * dayMs)];
  const argv: Argv = [
    ...(['openssl', 'ca', '-batch', '-notext', '-utf8'] as const),
    ...['-config', at('config'), ...issuer, '-keyfile', signer, ...subject],
    ...['-in', at('request'), '-out', at('certificate'), ...validity],
  ];
  return runCommand(argv, { accept: subject.length > 0 ? [1] : [] });
}

/** A PKCS #10 request to an ACME server for these names, in DER. */
export const serverRequest = (
  key: Secret,
  names: readonly string[],
  scratch = writableTmpfs,
): Promise<Buffer> =>
  inScratch(scratch, Date.now(), async ({ dir }) => {
    await writeSecret(join(dir, 'key'), key.reveal());
    const extension = `subjectAltName = ${names.map(alternativeName).join(', ')}`;
    const files = ['-key', `${dir}/key`, '-outform', 'der', '-out', `${dir}/request`];
    await runCommand([
      'openssl',
      'req',
      '-new',
      '-batch',
      '-subj',
      '/',
      '-addext',
      extension,
      ...files,
    ]);
    return readFile(join(dir, 'request'));
  });

export const newServerKey = async (): Promise<Secret> => new Secret(await newKey());

export type NodeCertificates = ReturnType<typeof nodeCertificates>;

/**
 * Certificates between agents.
 * @param scratch a tmpfs, so that no key is written to a disk
 */
export function nodeCertificates(scratch = writableTmpfs) {
  const within = <T>(work: (at: Scratch) => Promise<T>) => inScratch(scratch, Date.now(), work);
  return {
    newKey: newServerKey,
    /** For GlusterFS, whose peers pin the certificate. Valid for 100 years from 2000, so no clock matters. */
    selfSigned: (): Promise<KeyPair> =>
      inScratch(scratch, Date.UTC(2000, 0), (at) => {
        const request = { commonName: `Krill Manager ${randomUUID()}`, extensions: selfExtensions };
        return issue(at, null, request, 100 * 365);
      }),
    /** A PKCS #10 request for this key (PEM). */
    request: (key: Secret, ip: Ip): Promise<string> =>
      within((at) => makeRequest(at, key.reveal(), ip)),
    /**
     * Uses only the public key of the request, after a check of its signature.
     * @throws UserError if the request is invalid.
     */
    sign: (tlsCa: KeyPair, request: string, ip: Ip, days: number): Promise<string> =>
      within(async (at) => {
        await writeFile(join(at.dir, 'request'), request);
        // Commands must still reach a node whose clock is hours off, to report that.
        const backdated = { ...at, nowMs: at.nowMs - dayMs };
        const subject = ['-subj', `/CN=${ip}`];
        const { stderr } = await signRequest(
          backdated,
          tlsCa,
          nodeExtensions(ip),
          days + 1,
          subject,
        );
        // If the signature is invalid, openssl writes no certificate, but reports no failure.
        const signed = await readFile(join(at.dir, 'certificate'), 'utf8').catch(() => '');
        if (signed !== '') return signed;
        throw new UserError(`the certificate request of ${ip} is not valid`, { cause: stderr });
      }),
  };
}

export interface CertificateRequest {
  /** Becomes part of the subject, which allows at most 64 characters (RFC 5280, ub-common-name). */
  readonly commonName: string;
  readonly extensions: readonly string[];
  /** Absent: a new key is created. */
  readonly key?: Secret | undefined;
}

const label = '[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?';
const dnsName = new RegExp(`^(\\*\\.)?${label}(\\.${label})*$`);

export const caExtensions = [
  'basicConstraints = critical, CA:TRUE, pathlen:0',
  'keyUsage = critical, keyCertSign, cRLSign',
  'subjectKeyIdentifier = hash',
];

/**
 * A server's extensions, with its DNS names and addresses.
 * @throws Error if a name is neither, because openssl would read it as configuration.
 */
export const serverExtensions = (names: readonly string[]): readonly string[] => [
  'basicConstraints = critical, CA:FALSE',
  'keyUsage = critical, digitalSignature',
  'extendedKeyUsage = serverAuth',
  'subjectKeyIdentifier = hash',
  'authorityKeyIdentifier = keyid:always',
  `subjectAltName = ${names.map(alternativeName).join(', ')}`,
];

/** Whoever has the key of such a certificate cannot make others that are trusted. */
const selfExtensions = ['basicConstraints = critical, CA:FALSE'];

/** An agent's extensions. Unlike those of a public server, they allow both ends of a connection. */
const nodeExtensions = (ip: Ip): readonly string[] =>
  serverExtensions([ip]).map((line) => line.replace('serverAuth', 'serverAuth, clientAuth'));

function alternativeName(name: string): string {
  if (isIp(name)) return `IP:${name}`;
  if (!dnsName.test(name)) throw new Error(`"${name}" is neither a DNS name nor an address`);
  return `DNS:${name}`;
}

/**
 * The configuration of `openssl ca` in this directory. Only this command of openssl can set the
 * start of a certificate's validity in all versions from 1.1.1 on.
 */
const caConfig = (dir: string, extensions: readonly string[]): string => `
[ca]
default_ca = here
[here]
database = ${dir}/index
new_certs_dir = ${dir}
default_md = sha256
policy = any
x509_extensions = extensions
unique_subject = no
rand_serial = yes
[any]
commonName = supplied
[extensions]
${extensions.join('\n')}
`;

/** A time in the format of `openssl ca` (GeneralizedTime). */
const generalizedTime = (ms: number): string =>
  new Date(ms).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
