import {
  type AcmeAccount,
  type AcmeState,
  acmeAccountSchema,
  acmeStateSchema,
  type CertificateFacts,
  type ClusterSettings,
  covers,
  type Issued,
  onVolume,
  type Ports,
  readableToAll,
  readRecord,
  readSettings,
  type VolumeFiles,
} from '@krillmanager/core';
import type { NamedLock } from '@krillmanager/host';
import { isPair } from '../certificates/compare-certificates.ts';
import { certificateId } from './renewal-info.ts';

export interface AcmePorts extends Pick<Ports, 'files' | 'certificates' | 'clock'> {
  readonly acmeLock: (command: string) => NamedLock;
  /** A tmpfs for keys. */
  readonly scratch?: string;
}

type AcmeTls = Extract<ClusterSettings['tls'], { mode: 'acme' }>;

export interface AcmeContext {
  readonly settings: ClusterSettings;
  readonly tls: AcmeTls;
  readonly names: readonly string[];
  readonly account: AcmeAccount;
  readonly state: AcmeState;
  /** Null if the volume has no valid pair. */
  readonly served: ServedCertificate | null;
}

export interface ServedCertificate extends CertificateFacts {
  readonly id: string | null;
}

/** What the volume keeps of the account and its work; empty without one. */
export const readAcmeState = async (files: Pick<VolumeFiles, 'read'>): Promise<AcmeState> =>
  (await readRecord(files, onVolume.acmeState, acmeStateSchema)) ?? {};

export async function readAcmeContext({
  files,
  certificates,
}: AcmePorts): Promise<AcmeContext | null> {
  const settings = await readSettings(files);
  const account = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  if (settings?.tls.mode !== 'acme' || account === null || settings.stopped) return null;
  const pem = await files.read(onVolume.certificate);
  const isValidPair = isPair(pem ?? '', (await files.read(onVolume.certificateKey)) ?? '');
  return {
    settings,
    tls: settings.tls,
    account,
    state: await readAcmeState(files),
    names: [...new Set(Object.values(settings.domains))].sort(),
    served:
      pem !== null && isValidPair
        ? { id: certificateId(pem), ...(await certificates.inspect(pem)) }
        : null,
  };
}

/** The record of the served certificate. Null unless that is from this ACME directory, and has all names. */
export function ownRenewal({ state: { issued }, served, tls, names }: AcmeContext): Issued | null {
  if (issued === undefined || served === null || issued.id !== served.id) return null;
  const fits = names.every((name) => covers(served.names, name));
  return fits && issued.directory === tls.directory ? issued : null;
}

export const writeAcmeState = ({ files }: AcmePorts, state: AcmeState): Promise<void> =>
  files.write(onVolume.acmeState, JSON.stringify(state), readableToAll);
