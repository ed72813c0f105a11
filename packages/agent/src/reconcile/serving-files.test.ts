import { beforeAll, expect, test } from '@jest/globals';
import {
  type HostFiles,
  type KeyPair,
  onVolume,
  paths,
  type ServingSpec,
  type VolumeFiles,
} from '@krillmanager/core';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { compareServingFiles } from './serving-files.ts';

let [old, renewed, cutOff]: readonly (KeyPair | undefined)[] = [];
beforeAll(async () => {
  const certificates = opensslCertificates();
  const tlsCa = await certificates.issueCa('a test', 10);
  old = await certificates.server(tlsCa, ['a.lab'], 10);
  renewed = await certificates.server(tlsCa, ['a.lab'], 10);
  const chain = tlsCa.certificate.slice(0, 200);
  cutOff = { ...renewed, certificate: `${renewed.certificate}${chain}` };
});

const follow = (from: string, to: string) => ({ from, to, mode: 0o600 });
const spec: ServingSpec = {
  files: [],
  follows: [
    follow(onVolume.certificate, 'tls/server.pem'),
    follow(onVolume.certificateKey, 'tls/server.key'),
  ],
  containers: [],
};

const reading = (files: Readonly<Record<string, string | undefined>>) => ({
  read: async (path: string) => files[path] ?? null,
});

test.each([
  ['a renewed certificate and its key are', () => [renewed, renewed], 2],
  ['a key whose certificate has not come yet is not', () => [old, renewed], 0],
  ['a pair with which NGINX would not start is not', () => [cutOff, cutOff], 0],
  ['a certificate whose key could not be read is not', () => [renewed, undefined], 0],
])('%s taken from the volume', async (_, pair, changes) => {
  const [certificate, key] = pair();
  const local = reading({
    [`${paths.serving}/tls/server.pem`]: old?.certificate,
    [`${paths.serving}/tls/server.key`]: old?.key.reveal(),
  });
  const volume = reading({
    [onVolume.certificate]: certificate?.certificate,
    [onVolume.certificateKey]: key?.key.reveal(),
  });
  const files = await compareServingFiles(spec, local as HostFiles, volume as VolumeFiles);
  expect(files.changes).toHaveLength(changes);
});
