/**
 * Takes over the secrets in a backup during a restore, so that the clients of the backed-up cluster keep
 * working: Krill's admin token and users, the cluster's private TLS CA, the TLS certificate and the ACME
 * account. The current secrets are saved first, for a rollback.
 *
 * `files` is this cluster's shared volume. `readBackup` reads the same paths from the backup. `tls.mode` says
 * where the certificate comes from: the operator (`own`), `acme`, or the TLS CA (`private`).
 */

import {
  type AcmeAccount,
  acmeAccountSchema,
  acmeStateSchema,
  addRevoked,
  type ClusterSettings,
  contentHash,
  covers,
  dayMs,
  formerSecretsSchema,
  onVolume,
  type Ports,
  readableToAll,
  readRecord,
  readRevoked,
  rootOnly,
  Secret,
} from '@krillmanager/core';
import { issueCertificate, publishCertificate } from './cluster.ts';
import { krillOnly } from './krill.ts';

type SecretPorts = Pick<Ports, 'files' | 'certificates' | 'clock'>;
type ReadBackup = (path: string) => Promise<string | null>;

/** The files that a restore may replace, with their permissions. A key precedes its certificate. */
const replaceableFiles = {
  [onVolume.krillToken]: krillOnly,
  [onVolume.krillUsers]: krillOnly,
  [onVolume.tlsCaKey]: rootOnly,
  [onVolume.tlsCa]: readableToAll,
  [onVolume.certificateKey]: rootOnly,
  [onVolume.certificate]: readableToAll,
  [onVolume.acmeThumbprint]: readableToAll,
  [onVolume.acmeAccount]: rootOnly,
  [onVolume.acmeState]: readableToAll,
  // The RPKI trust anchor of a testbed.
  [`${onVolume.trustAnchor}/ta.cer.b64`]: readableToAll,
  [`${onVolume.trustAnchor}/ta.tal`]: readableToAll,
};

/** Saves all replaceable files in one file. Null stands for a missing file, which a rollback removes again. */
export async function saveSecretsForRollback(files: Ports['files']): Promise<void> {
  const savedFiles: Record<string, string | null> = {};
  for (const path of Object.keys(replaceableFiles)) savedFiles[path] = await files.read(path);
  await files.write(onVolume.formerSecrets, JSON.stringify(savedFiles), rootOnly);
}

export async function rollBackSecrets(files: Ports['files']): Promise<void> {
  const savedFiles = await readRecord(files, onVolume.formerSecrets, formerSecretsSchema);
  if (savedFiles === null) return;
  for (const [path, access] of Object.entries(replaceableFiles)) {
    const text = savedFiles[path];
    // An earlier release has not saved this file, and has not replaced it either.
    if (text === undefined) continue;
    await (text === null ? files.remove(path) : files.write(path, text, access));
  }
  await files.remove(onVolume.formerSecrets);
}

/** Afterwards, the agents get new certificates for themselves from the inherited TLS CA. */
export async function inheritSecrets(
  readBackup: ReadBackup,
  settings: ClusterSettings,
  ports: SecretPorts,
) {
  const { files } = ports;
  const revoked = await readRevoked(files);
  const isRevoked = (secret: string | null) =>
    secret !== null && revoked.includes(contentHash(secret.trim()));
  const token = await readBackup(onVolume.krillToken);
  await inheritLogins(isRevoked(token) ? null : token, readBackup, ports);
  const [tlsCa, key] = [await readBackup(onVolume.tlsCa), await readBackup(onVolume.tlsCaKey)];
  // Up to 2.0.0, `replace-keys` recorded only the token that it gave up with a TLS CA.
  if (tlsCa === null || key === null || isRevoked(key) || isRevoked(token)) return;
  await files.write(onVolume.tlsCaKey, key, rootOnly);
  await files.write(onVolume.tlsCa, tlsCa, readableToAll);
  const { mode } = settings.tls;
  const acmeState = await readRecord(files, onVolume.acmeState, acmeStateSchema);
  // Keep a current certificate from the operator or from ACME, because clients trust it already.
  if (mode === 'own' || (mode === 'acme' && acmeState?.issued !== undefined)) return;
  if (mode === 'acme') await inheritAcmeAccount(readBackup, ports);
  await inheritCertificate(readBackup, tlsCa, settings, ports);
}

/** An older backup brings back no user that this cluster has removed. */
async function inheritLogins(
  token: string | null,
  readBackup: ReadBackup,
  { files }: SecretPorts,
): Promise<void> {
  if (token !== null) await files.write(onVolume.krillToken, token, krillOnly);
  const users = await readBackup(onVolume.krillUsers);
  if (users !== null && (await files.read(onVolume.krillUsers)) === null)
    await files.write(onVolume.krillUsers, users, krillOnly);
  const revoked = await readRevoked({ read: readBackup });
  if (revoked.length > 0) await addRevoked(files, revoked);
}

/** Takes only the account's key. The ACME server's CA and the EAB key stay as configured here. */
async function inheritAcmeAccount(readBackup: ReadBackup, { files }: SecretPorts): Promise<void> {
  const account = await readBackup(onVolume.acmeAccount);
  const thumbprint = await readBackup(onVolume.acmeThumbprint);
  if (account === null || thumbprint === null) return;
  const currentAccount = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  const { key }: AcmeAccount = JSON.parse(account);
  await files.write(onVolume.acmeThumbprint, thumbprint, readableToAll);
  await files.write(onVolume.acmeAccount, JSON.stringify({ ...currentAccount, key }), rootOnly);
}

/** Uses the backup's certificate if it is still suitable. Otherwise the TLS CA issues a new one. */
async function inheritCertificate(
  readBackup: ReadBackup,
  tlsCa: string,
  { domains, tls }: ClusterSettings,
  ports: SecretPorts,
): Promise<void> {
  const { certificates, clock, files } = ports;
  const names = [...new Set(Object.values(domains))].sort();
  const certificate = await readBackup(onVolume.certificate);
  const key = await readBackup(onVolume.certificateKey);
  if (certificate === null || key === null) return issueCertificate(names, ports);
  const details = await certificates.inspect(certificate);
  const isUsable =
    details.notAfterMs > clock.now() + dayMs &&
    names.every((name) => covers(details.names, name)) &&
    (tls.mode === 'acme' || (await certificates.isSignedBy(tlsCa, certificate)));
  if (!isUsable) return issueCertificate(names, ports);
  await publishCertificate({ certificate, key: new Secret(key) }, ports);
  // Copy the record of the ACME issuance, too. Without it, the agents would order again at once.
  const state = tls.mode === 'acme' ? await readBackup(onVolume.acmeState) : null;
  if (state === null) return;
  const { issued } = JSON.parse(state);
  await files.write(onVolume.acmeState, JSON.stringify({ issued }), readableToAll);
}
