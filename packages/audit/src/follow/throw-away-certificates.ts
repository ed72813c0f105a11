/** Makes short-lived certificates for the probe in which rpki-client fetches this node's repository. */

import { X509Certificate } from 'node:crypto';
import { minuteMs } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';

/** @returns the key and the certificate, in PEM. The key is never stored. */
async function makeSelfSigned(keyType: string, extensions: readonly string[]) {
  const request = `req -x509 -config /dev/null -subj /CN=throw-away -days 2 -nodes -keyout - -newkey ${keyType}`;
  const argv = [
    ...request.split(' '),
    ...extensions.flatMap((extension) => ['-addext', extension]),
  ];
  const { stdout } = await runCommand(['openssl', ...argv], { timeoutMs: 5 * minuteMs });
  const certificateStart = stdout.indexOf('-----BEGIN CERTIFICATE');
  return { key: stdout.slice(0, certificateStart), cert: stdout.slice(certificateStart) };
}

export const makeTlsPair = (name: string) =>
  makeSelfSigned('ec -pkeyopt ec_paramgen_curve:P-256', [`subjectAltName=DNS:${name}`]);

/** No such file exists, so a validator fetches the repository and then has nothing to validate. */
export const absentManifest = 'throw-away-anchor.mft';

/** A trust anchor that leads a validator to one repository, and to no other. */
export async function makeAnchor(notification: string, rsync: string) {
  const access = [
    `caRepository;URI:${rsync}`,
    `rpkiManifest;URI:${rsync}${absentManifest}`,
    `rpkiNotify;URI:${notification}`,
  ];
  // Three primes are found much faster than two.
  const { cert } = await makeSelfSigned('rsa:2048 -pkeyopt rsa_keygen_primes:3', [
    'basicConstraints=critical,CA:true',
    'keyUsage=critical,keyCertSign,cRLSign',
    'subjectKeyIdentifier=hash',
    'authorityKeyIdentifier=none',
    'certificatePolicies=critical,ipAddr-asNumber',
    'sbgp-autonomousSysNum=critical,AS:64496',
    `subjectInfoAccess=${access.join()}`,
  ]);
  const { raw, publicKey } = new X509Certificate(cert);
  return { der: raw, key: publicKey.export({ format: 'der', type: 'spki' }) };
}
