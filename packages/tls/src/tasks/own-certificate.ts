import { access } from 'node:fs/promises';
import {
  allRoles,
  type CertificateSource,
  type ClusterSettings,
  chainExpiryMs,
  onVolume,
  type PairFiles,
  UserError,
  type VolumeFiles,
} from '@krillmanager/core';
import { readGivenFile } from '@krillmanager/host';
import { publishCertificate } from '@krillmanager/plan';
import type { Findings, NodeView, Task } from '@krillmanager/tasks';
import { failsAs, publishedSettings } from '@krillmanager/tasks';
import { compareCertificates, isPair } from '../certificates/compare-certificates.ts';
import { readPair } from '../certificates/read-pair.ts';
import type { TlsTaskPorts } from './ports.ts';

const refusal = failsAs(
  'certificate-files-refused',
  '',
  'check the files with "krillmanager config check" on this server',
);

/** Takes up the operator's own certificate after its renewal, on every node that has the files. */
export const followOwnCertificate = ({ files, certificates, log }: TlsTaskPorts): Task => ({
  name: 'own-certificate',
  roles: allRoles,
  everyMs: 30_000,
  isNeeded: (view) => publishedSettings(view)?.tls.mode === 'own',
  run: async (view) => {
    const settings = publishedSettings(view);
    if (settings?.tls.mode !== 'own') return {};
    const state = await takeUpOwnFiles(settings.tls, settings, files);
    if (state === 'published') log('now uses the renewed certificate');
    if (state !== 'absent') return sourceIs(view, { present: true });
    const pem = await files.read(onVolume.certificate);
    const endMs = pem && chainExpiryMs(await certificates.inspect(pem));
    return sourceIs(view, {
      present: false,
      ...(endMs && { expiresAt: new Date(endMs).toISOString() }),
    });
  },
  // Invalid files count as present.
  explain: (failure, view) => ({
    ...refusal(failure),
    ...sourceIs(view, { present: true }),
  }),
});

function sourceIs(view: NodeView, source: Omit<CertificateSource, 'file'>): Findings {
  const tls = publishedSettings(view)?.tls;
  return tls?.mode === 'own'
    ? { status: { certificateSource: { file: tls.certificate, ...source } } }
    : {};
}

/**
 * A better pair replaces the one on the volume.
 * @throws UserError if the files are invalid, or worse than the current certificate
 */
async function takeUpOwnFiles(
  pairFiles: PairFiles,
  { domains }: ClusterSettings,
  files: VolumeFiles,
): Promise<'absent' | 'kept' | 'published'> {
  if (!(await exists(pairFiles.certificate))) return 'absent';
  const served = (await files.read(onVolume.certificate)) ?? '';
  // If two nodes published at the same moment, the files may be from different pairs.
  const isServedPairValid = isPair(served, (await files.read(onVolume.certificateKey)) ?? '');
  if (isServedPairValid && !(await isBetter(pairFiles, served, await files.read(onVolume.tlsCa)))) {
    return 'kept';
  }
  const pair = await readPair(pairFiles, [...new Set(Object.values(domains))], served);
  await publishCertificate(pair, { files });
  return 'published';
}

async function isBetter(
  { certificate: file }: PairFiles,
  served: string,
  tlsCa: string | null,
): Promise<boolean> {
  const text = await readGivenFile('tls.certificate', file);
  const comparison = compareCertificates(text, served, tlsCa);
  // An unreadable file is reported when the pair is checked.
  if (typeof comparison === 'string') return comparison === 'better' || comparison === 'unreadable';
  throw new UserError(
    `tls: ${file} ${comparison.worse}. It is not used; "krillmanager init" on this server uses it anyway`,
  );
}

const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );
