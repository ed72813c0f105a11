import { createPrivateKey, sign } from 'node:crypto';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { childAt, children, type Element } from '@krillmanager/krillsync/objects';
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
  const all = rootElement(der) as Element;
  const [signed] = children(der, all);
  const time = path.reduce((element, at) => childAt(der, element, at), signed) as Element;
  const text = `${new Date(atMs).toISOString().replaceAll(/\D/g, '').slice(0, 14)}Z`;
  der.write(text.slice(time.start - time.end), time.start);
  const stored = JSON.parse(readFileSync(join(data, 'keys', keyId.toUpperCase()), 'utf8'));
  const key = createPrivateKey({
    key: Buffer.from(stored, 'base64'),
    format: 'der',
    type: 'pkcs1',
  });
  const signature = sign('sha256', der.subarray(all.start, signed?.end), key);
  signature.copy(der, der.length - signature.length);
}

type Break = (tree: string, data: string) => void;

const [crls, certificates] = ['testbed/0/*.crl', '*.cer'];

const each =
  (pattern: string, change: (file: string, data: string) => void): Break =>
  (tree, data) => {
    for (const file of globSync(join(tree, pattern))) change(file, data);
  };

const edited =
  (edit: (der: Buffer, data: string, file: string) => void) => (file: string, data: string) => {
    const der = readFileSync(file);
    edit(der, data, file);
    writeFileSync(file, der);
  };

const missigned = edited((der) => der.fill(1, der.length - 8));
const justNow = () => Date.now() - 5000;

/** What can go wrong with the CA "testbed", in a copy of its repository. */
export const parentFaults = {
  'CRL is missing': each(crls, (file) => rmSync(file)),
  'CRL is empty': each(crls, (file) => writeFileSync(file, '')),
  'CRL has a wrong signature': each(crls, missigned),
  'CRL has expired': each(
    crls,
    edited((der, data, file) => redate(der, [4], justNow(), data, basename(file, '.crl'))),
  ),
  'certificate is empty': each(certificates, (file) => writeFileSync(file, '')),
  'certificate has a wrong signature': each(certificates, missigned),
  'certificate has expired': each(
    certificates,
    edited((der, data) =>
      redate(der, [4, 1], justNow(), data, readCertificate(der)?.issuerId ?? ''),
    ),
  ),
} satisfies Record<string, Break>;
