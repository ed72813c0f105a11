import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import {
  allOrFaults,
  type GivenCertificate,
  type KeyPair,
  messageOf,
  type PairFiles,
  Secret,
  usageError,
} from '@krillmanager/core';
import { readGivenFile } from '@krillmanager/host';
import { certificateNames } from './certificate-names.ts';
import type { CertificateChain } from './chain-expiry.ts';
import { isServersKey, judgePair, type StagedPair } from './judge-pair.ts';

/**
 * The operator's own certificate and key, judged as clients of the domains do.
 * @param served PEM that clients get today; it may show what a chain lacks
 * @throws UserError (usage) that names every fault
 */
export async function readPair(
  files: PairFiles,
  domains: readonly string[],
  served = '',
  read = readGivenFile,
): Promise<GivenCertificate> {
  const [text = '', keyText = ''] = await allOrFaults([
    read('tls.certificate', files.certificate),
    read('tls.key', files.key),
  ]);
  const certificates = parseCertificates('tls.certificate', files.certificate, text);
  const key = parseKey(files.key, keyText, certificates);
  const { faults, warnings } = await judgePair(
    { certificates, key },
    domains,
    certificatesIn(served),
  );
  const isKeyMatching = isServersKey({ certificates, key });
  const problems = [
    ...(isKeyMatching ? [] : [`${files.key} is not the key of ${files.certificate}`]),
    ...faults.map((fault) => `${files.certificate} ${fault}`),
  ];
  if (problems.length > 0) {
    throw usageError(
      problems.map((fault) => `tls: ${fault}`).join('\n  '),
      'give a certificate for all the domains, then its chain, and its own key; or tls.mode: private',
    );
  }
  return {
    // Without other text: the file may also contain a key, which must stay secret.
    certificate: certificates.join(''),
    key: new Secret(key.export({ type: 'pkcs8', format: 'pem' }).toString()),
    names: certificateNames(certificates[0]),
    ...(warnings.length > 0 && {
      warnings: warnings.map((warning) => `tls: ${files.certificate} ${warning}`),
    }),
  };
}

/** The certificates of a file that a key names, in PEM. @throws UserError (usage) */
export const readCertificates = async (
  key: string,
  file: string,
  read = readGivenFile,
): Promise<string> => parseCertificates(key, file, await read(key, file)).join('');

function parseCertificates(key: string, file: string, text: string): StagedPair['certificates'] {
  const what = `${key}: ${file}`;
  try {
    const [first, ...others] = certificatesIn(text);
    if (first !== undefined) return [first, ...others];
  } catch (cause) {
    throw usageError(`${what}: ${messageOf(cause)}`, 'copy the whole file again', cause);
  }
  throw usageError(`${what} does not hold a certificate in PEM`, howToConvert(file, text));
}

/**
 * Checks a new pair as clients of the domains do.
 * @throws Error that names every fault
 */
export async function requireFit(
  { certificate, key }: KeyPair,
  domains: readonly string[],
): Promise<void> {
  const [first, ...others] = certificatesIn(certificate);
  if (first === undefined) throw new Error('it holds no certificate in PEM');
  const staged: StagedPair = {
    certificates: [first, ...others],
    key: createPrivateKey(key.reveal()),
  };
  const { faults } = await judgePair(staged, domains);
  const problems = isServersKey(staged) ? faults : ['is not for its key', ...faults];
  if (problems.length > 0) throw new Error(`the new certificate ${problems.join('; it ')}`);
}

/** If a file has several keys, the one that fits. */
function parseKey(file: string, text: string, certificates: readonly X509Certificate[]): KeyObject {
  const found = keysIn(text);
  const keys = found.filter((key) => key !== 'locked');
  const key = keys.find((each) => certificates.some((one) => one.checkPrivateKey(each))) ?? keys[0];
  if (key !== undefined) return key;
  if (found.length === 0) {
    const message = `tls.key: ${file} does not hold an unencrypted private key in PEM`;
    throw usageError(message, 'see what is in it');
  }
  throw usageError(
    `tls.key: the key in ${file} is locked with a passphrase, which NGINX cannot ask for`,
    `write it without: openssl pkey -in ${file} -out NEW-FILE`,
  );
}

/** Files that operators give by mistake instead of a PEM certificate, by their content. */
const commonMistakes: readonly (readonly [RegExp, (file: string) => string])[] = [
  [
    /BEGIN (NEW )?CERTIFICATE REQUEST/,
    () => 'it holds the request: give the certificate that the TLS CA made from it',
  ],
  [/BEGIN PKCS7/, (file) => `convert it: openssl pkcs7 -print_certs -in ${file} -out NEW-FILE`],
  [/PRIVATE KEY/, () => 'it holds a key: see whether tls.certificate and tls.key are mixed up'],
  // The first byte of DER.
  [
    /^0.*\ufffd/s,
    (file) =>
      `it is binary. Convert it: openssl x509 -inform der -in ${file} -out NEW-FILE; or, of a .pfx or .p12: openssl pkcs12 -nodes -in ${file} -out NEW-FILE`,
  ],
];

const howToConvert = (file: string, text: string): string =>
  commonMistakes.find(([sign]) => sign.test(text))?.[1](file) ?? 'see what is in it';

const certificateBlock = /-----BEGIN ([\w ]*CERTIFICATE)-----(.*?)-----END \1-----/gs;
const certificateBegin = /-----BEGIN [\w ]*CERTIFICATE-----/g;
const keyBlock = /-----BEGIN ((?:[A-Z]+ )?PRIVATE KEY)-----(.*?)-----END \1-----/gs;

/** DER structures of the keys that openssl writes, by the label of their PEM block. */
const keyTypes: Readonly<Record<string, 'pkcs1' | 'pkcs8' | 'sec1'>> = {
  'PRIVATE KEY': 'pkcs8',
  'RSA PRIVATE KEY': 'pkcs1',
  'EC PRIVATE KEY': 'sec1',
};

/**
 * The certificates of a text, in its order. Other text, line ends and spaces are ignored.
 * @throws Error that names the damaged certificate
 */
export function certificatesIn(text: string): readonly X509Certificate[] {
  const blocks = [...text.matchAll(certificateBlock)];
  const certificates = blocks.map(([, , body = ''], at) => {
    try {
      return new X509Certificate(bytesOf(body));
    } catch (cause) {
      throw new Error(`certificate ${at + 1} in it is damaged`, { cause });
    }
  });
  if ((text.match(certificateBegin) ?? []).length === blocks.length) return certificates;
  throw new Error(`certificate ${blocks.length + 1} in it is cut off`);
}

/** Null if the text has no certificate, or a damaged one. */
export function chainIn(text: string): CertificateChain | null {
  try {
    const [leaf, ...others] = certificatesIn(text);
    return leaf === undefined ? null : [leaf, ...others];
  } catch {
    return null;
  }
}

/** The private keys of a text. A key with a passphrase is "locked". */
function keysIn(text: string): readonly (KeyObject | 'locked')[] {
  return [...text.matchAll(keyBlock)].flatMap(
    ([, label = '', body = '']): (KeyObject | 'locked')[] => {
      if (label === 'ENCRYPTED PRIVATE KEY' || body.includes('ENCRYPTED')) return ['locked'];
      const type = keyTypes[label];
      if (type === undefined) return [];
      try {
        return [createPrivateKey({ key: bytesOf(body), format: 'der', type })];
      } catch {
        return [];
      }
    },
  );
}

const bytesOf = (body: string): Buffer =>
  Buffer.from(body.replaceAll(/[^A-Za-z0-9+/=]/g, ''), 'base64');
