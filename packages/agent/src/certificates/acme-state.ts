import {
  type AcmeAccount,
  type CertificateFacts,
  type ClusterSettings,
  covers,
  onVolume,
  openSettings,
  type Ports,
  readableToAll,
  readJson,
  type VolumeFiles,
} from '@krillmanager/core';
import { certificateId, isPair, type NamedLock } from '@krillmanager/host';

export interface AcmePorts extends Pick<Ports, 'files' | 'certificates' | 'clock'> {
  readonly acmeLock: (command: string) => NamedLock;
  /** A tmpfs for keys. */
  readonly scratch?: string;
}

/** What the volume keeps of the work with a public certificate authority. */
export interface AcmeState {
  /** An order that is not finished. Its key is in a file beside this one. */
  readonly order?: { readonly url: string; readonly directory: string; readonly names: string };
  readonly issued?: Issued;
  readonly failure?: Failure;
}

/** The certificate that was issued last. */
export interface Issued {
  readonly directory: string;
  readonly id: string | null;
  /** Milliseconds since the epoch. */
  readonly renewAtMs: number;
  /** The window that the authority suggested; absent without one. */
  readonly window?: string;
  readonly askAgainMs: number;
}

export interface Failure {
  readonly because: string;
  /** Failures in a row. */
  readonly times: number;
  /** The time of the next try, milliseconds since the epoch. */
  readonly againMs: number;
}

type AcmeTls = Extract<ClusterSettings['tls'], { mode: 'acme' }>;

export interface Situation {
  readonly settings: ClusterSettings;
  readonly tls: AcmeTls;
  readonly names: readonly string[];
  readonly account: AcmeAccount;
  readonly state: AcmeState;
  /** Null if the volume has no valid pair. */
  readonly served: Served | null;
}

export interface Served extends CertificateFacts {
  readonly id: string | null;
}

/** What the volume keeps of the account and its work; empty without one. */
export const readAcmeState = async (files: Pick<VolumeFiles, 'read'>): Promise<AcmeState> =>
  (await readJson<AcmeState>(files, onVolume.acmeState)) ?? {};

export async function readSituation({ files, certificates }: AcmePorts): Promise<Situation | null> {
  const stored = await readJson<object>(files, onVolume.settings);
  const settings = stored && openSettings(stored);
  const account = await readJson<AcmeAccount>(files, onVolume.acmeAccount);
  if (settings?.tls.mode !== 'acme' || account === null || settings.stopped) return null;
  const pem = await files.read(onVolume.certificate);
  const isWhole = isPair(pem ?? '', (await files.read(onVolume.certificateKey)) ?? '');
  return {
    settings,
    tls: settings.tls,
    account,
    state: await readAcmeState(files),
    names: [...new Set(Object.values(settings.domains))].sort(),
    served:
      pem !== null && isWhole
        ? { id: certificateId(pem), ...(await certificates.inspect(pem)) }
        : null,
  };
}

/** Null if another certificate than the wanted one is served, e.g. the cluster's own at first. */
export function ownRenewal({ state: { issued }, served, tls, names }: Situation): Issued | null {
  if (issued === undefined || served === null || issued.id !== served.id) return null;
  const fits = names.every((name) => covers(served.names, name));
  return fits && issued.directory === tls.directory ? issued : null;
}

export const writeAcmeState = ({ files }: AcmePorts, state: AcmeState): Promise<void> =>
  files.write(onVolume.acmeState, JSON.stringify(state), readableToAll);
