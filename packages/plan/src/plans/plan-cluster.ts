import {
  certificateDays,
  covers,
  isLasting,
  isSameJson,
  type TlsSettings,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed, VolumeContents } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { clusterOf } from './plan-krill.ts';

/** Plans the cluster's records on the shared volume (`contents`): its id, its TLS certificate and its settings. */
export function planCluster(observed: Observed, desired: Desired): readonly Step[] {
  const { contents } = observed;
  const { settings } = desired;
  const steps: Step[] = [];
  if (contents?.cluster == null) {
    // This step founds a new cluster: it stores the cluster's id.
    steps.push({ kind: 'cluster.found', cluster: clusterOf(observed, desired) });
  }
  // The certificate comes first. Only the stored `tls.mode` shows where the stored certificate is
  // from. If a run changed the mode and then crashed, the next one would keep the old certificate.
  steps.push(...planCertificate(observed, desired));
  if (!isSameJson(contents?.settings ?? null, settings)) {
    steps.push({ kind: 'settings.publish', settings });
  }
  return steps;
}

/** The certificate is the operator's (`own`), from ACME, or from the cluster's TLS CA (`private`). */
function planCertificate({ contents, nowMs }: Observed, desired: Desired): readonly Step[] {
  const { settings, certificate: operatorCertificate } = desired;
  const certificate = contents?.certificate ?? null;
  if (settings.tls.mode === 'own') {
    // If this command was given no certificate, the stored one stays.
    const isUnchanged =
      operatorCertificate === undefined || certificate?.pem === operatorCertificate.certificate;
    return isUnchanged ? [] : [{ kind: 'certificate.copy', names: operatorCertificate.names }];
  }
  const names = [...new Set(Object.values(settings.domains))].sort();
  const issueStep = { kind: 'certificate.issue', names } as const;
  if (settings.tls.mode === 'acme') {
    // The ACME order comes later. Until then, any valid certificate for the names will do.
    const isUsable =
      certificate !== null &&
      names.every((name) => covers(certificate.names, name)) &&
      certificate.notBeforeMs <= nowMs &&
      nowMs < certificate.notAfterMs;
    return [...(isUsable ? [] : [issueStep]), ...planAcmeAccount(contents, desired, settings.tls)];
  }
  const storedMode = contents?.settings?.tls.mode ?? 'private';
  const isFromClusterCa = certificate !== null && storedMode === 'private';
  const coversNames = isFromClusterCa && names.every((name) => certificate.names.includes(name));
  // `isLasting` requires that a third of the certificate's lifetime is left.
  const canStay = coversNames && isLasting(certificate, certificateDays.server, nowMs);
  return canStay ? [] : [issueStep];
}

/**
 * `acmeFiles` are stored with the account: the CA certificate of the ACME server, and the key for
 * external account binding. If this command was given none, the stored ones stay.
 */
function planAcmeAccount(
  contents: VolumeContents | null,
  { acmeFiles: configuredFiles }: Desired,
  { directory }: Extract<TlsSettings, { mode: 'acme' }>,
): readonly Step[] {
  // Null means that the cluster has no ACME account yet.
  const storedFiles = contents?.acmeFiles ?? null;
  const isUnchanged =
    storedFiles !== null && (!configuredFiles || isSameJson(configuredFiles, storedFiles));
  return isUnchanged ? [] : [{ kind: 'acme.prepare', directory }];
}
