import type { AcmeAccount, ClusterSettings } from '../../model/cluster.ts';
import { Secret } from '../../model/secret.ts';
import { dayMs } from '../../model/units.ts';
import { onVolume } from '../../paths.ts';
import { covers } from '../../policy.ts';
import { readableToAll, rootOnly } from '../../ports/files.ts';
import type { Ports } from '../../ports/ports.ts';
import { readRecord } from '../../records/read-record.ts';
import {
  acmeAccountSchema,
  acmeStateSchema,
  formerSecretsSchema,
} from '../../records/stored-records.ts';
import { issueCertificate, publishCertificate } from './cluster.ts';
import { krillOnly } from './krill.ts';

type SecretPorts = Pick<Ports, 'files' | 'certificates' | 'clock'>;
type Read = (path: string) => Promise<string | null>;

/** What a restore may replace beside Krill's data. A key comes before its certificate. */
const replaced = {
  [onVolume.krillToken]: krillOnly,
  [onVolume.authorityKey]: rootOnly,
  [onVolume.authority]: readableToAll,
  [onVolume.certificateKey]: rootOnly,
  [onVolume.certificate]: readableToAll,
  [onVolume.acmeThumbprint]: readableToAll,
  [onVolume.acmeAccount]: rootOnly,
  [onVolume.acmeState]: readableToAll,
  [`${onVolume.trustAnchor}/ta.cer.b64`]: readableToAll,
  [`${onVolume.trustAnchor}/ta.tal`]: readableToAll,
};

/** For the rollback of this restore. The next restore replaces them. */
export async function saveSecretsForRollback(files: Ports['files']): Promise<void> {
  const kept: Record<string, string | null> = {};
  for (const path of Object.keys(replaced)) kept[path] = await files.read(path);
  await files.write(onVolume.formerSecrets, JSON.stringify(kept), rootOnly);
}

export async function rollBackSecrets(files: Ports['files']): Promise<void> {
  const kept = await readRecord(files, onVolume.formerSecrets, formerSecretsSchema);
  if (kept === null) return;
  for (const [path, access] of Object.entries(replaced)) {
    const text = kept[path] ?? null;
    await (text === null ? files.remove(path) : files.write(path, text, access));
  }
  await files.remove(onVolume.formerSecrets);
}

/**
 * Gives a new cluster what clients know of the one before it: token, authority, certificate and ACME
 * account. The agents then ask the new authority for certificates of their own.
 * @param read gets a path on the former cluster's volume
 */
export async function inheritSecrets(read: Read, settings: ClusterSettings, ports: SecretPorts) {
  const { files } = ports;
  const token = await read(onVolume.krillToken);
  if (token !== null) await files.write(onVolume.krillToken, token, krillOnly);
  const [authority, key] = [await read(onVolume.authority), await read(onVolume.authorityKey)];
  if (authority === null || key === null) return;
  await files.write(onVolume.authorityKey, key, rootOnly);
  await files.write(onVolume.authority, authority, readableToAll);
  const { mode } = settings.tls;
  const acme = await readRecord(files, onVolume.acmeState, acmeStateSchema);
  // Clients trust the present certificate already.
  if (mode === 'own' || (mode === 'acme' && acme?.issued !== undefined)) return;
  if (mode === 'acme') await inheritAccount(read, ports);
  await inheritCertificate(read, authority, settings, ports);
}

async function inheritAccount(read: Read, { files }: SecretPorts): Promise<void> {
  const [account, thumbprint] = [
    await read(onVolume.acmeAccount),
    await read(onVolume.acmeThumbprint),
  ];
  if (account === null || thumbprint === null) return;
  const present = await readRecord(files, onVolume.acmeAccount, acmeAccountSchema);
  const { key }: AcmeAccount = JSON.parse(account);
  await files.write(onVolume.acmeThumbprint, thumbprint, readableToAll);
  await files.write(onVolume.acmeAccount, JSON.stringify({ ...present, key }), rootOnly);
}

async function inheritCertificate(
  read: Read,
  authority: string,
  { domains, tls }: ClusterSettings,
  ports: SecretPorts,
): Promise<void> {
  const { certificates, clock, files } = ports;
  const names = [...new Set(Object.values(domains))].sort();
  const [certificate, key] = [
    await read(onVolume.certificate),
    await read(onVolume.certificateKey),
  ];
  if (certificate === null || key === null) return issueCertificate(names, ports);
  const found = await certificates.inspect(certificate);
  const fits =
    found.notAfterMs > clock.now() + dayMs &&
    names.every((name) => covers(found.names, name)) &&
    (tls.mode === 'acme' || (await certificates.isSignedBy(authority, certificate)));
  if (!fits) return issueCertificate(names, ports);
  await publishCertificate({ certificate, key: new Secret(key) }, ports);
  // With it, the certificate is renewed at its time, and not at once.
  const state = tls.mode === 'acme' ? await read(onVolume.acmeState) : null;
  if (state === null) return;
  const { issued } = JSON.parse(state);
  await files.write(onVolume.acmeState, JSON.stringify({ issued }), readableToAll);
}
