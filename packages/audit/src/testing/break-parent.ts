/** Injects faults into a copy of a parent CA's repository, to test that the audit finds them. */

import { createPrivateKey, sign } from 'node:crypto';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { childAt, children, type Element } from '@krillmanager/rrdp/objects/der';
import { readCertificate } from '../read-objects.ts';
import { rootElement } from '../resources.ts';

/**
 * Changes a time of a certificate or CRL in place, and signs it again with a key of a test's Krill.
 * @param path of the time, in the signed part
 */
export function redate(
  der: Buffer,
  path: readonly number[],
  atMs: number,
  data: string,
  keyId: string,
): void {
  const signedPart = childAt(der, rootElement(der), 0);
  const time = path.reduce((element, index) => childAt(der, element, index), signedPart) as Element;
  const text = `${new Date(atMs).toISOString().replaceAll(/\D/g, '').slice(0, 14)}Z`;
  der.write(text.slice(time.start - time.end), time.start);
  signAgain(der, data, keyId);
}

/** Signs a changed certificate or CRL in place, with a key of a test's Krill. */
export function signAgain(der: Buffer, data: string, keyId: string): void {
  const root = rootElement(der) as Element;
  const [signedPart] = children(der, root);
  const storedKey = JSON.parse(readFileSync(join(data, 'keys', keyId.toUpperCase()), 'utf8'));
  const key = createPrivateKey({
    key: Buffer.from(storedKey, 'base64'),
    format: 'der',
    type: 'pkcs1',
  });
  const signature = sign('sha256', der.subarray(root.start, signedPart?.end), key);
  signature.copy(der, der.length - signature.length);
}

type InjectFault = (tree: string, data: string) => void;

const [crls, certificates] = ['testbed/0/*.crl', '*.cer'];

const forEachFile =
  (pattern: string, change: (file: string, data: string) => void): InjectFault =>
  (tree, data) => {
    for (const file of globSync(join(tree, pattern))) change(file, data);
  };

const editDer =
  (edit: (der: Buffer, data: string, file: string) => void) => (file: string, data: string) => {
    const der = readFileSync(file);
    edit(der, data, file);
    writeFileSync(file, der);
  };

export const corruptSignature = editDer((der) => der.fill(1, der.length - 8));
const justNow = () => Date.now() - 5000;

/** What can go wrong with the CA "testbed", in a copy of its repository. */
export const parentFaults = {
  'CRL is missing': forEachFile(crls, (file) => rmSync(file)),
  'CRL is empty': forEachFile(crls, (file) => writeFileSync(file, '')),
  'CRL has a wrong signature': forEachFile(crls, corruptSignature),
  'CRL has expired': forEachFile(
    crls,
    editDer((der, data, file) => redate(der, [4], justNow(), data, basename(file, '.crl'))),
  ),
  'certificate is empty': forEachFile(certificates, (file) => writeFileSync(file, '')),
  'certificate has a wrong signature': forEachFile(certificates, corruptSignature),
  'certificate has expired': forEachFile(
    certificates,
    editDer((der, data) =>
      redate(der, [4, 1], justNow(), data, readCertificate(der)?.issuerId ?? ''),
    ),
  ),
} satisfies Record<string, InjectFault>;
