import { createPrivateKey } from 'node:crypto';
import {
  type Clock,
  certificateDays,
  type HostFiles,
  type Ip,
  isLasting,
  type KeyPair,
  onVolume,
  paths,
  rootOnly,
  Secret,
  type VolumeFiles,
} from '@krillmanager/core';
import { inspectCertificate, isSignedBy } from '@krillmanager/tls/certificates/certificate-names';
import { isPair } from '@krillmanager/tls/certificates/compare-certificates';
import type { NodeCertificates } from '@krillmanager/tls/certificates/openssl-certificates';

/** The agent's key and certificate, and the TLS CA that it trusts; on the local disk. */
export interface Identity extends KeyPair {
  readonly tlsCa: string;
}

const keyFile = `${paths.identity}/key.pem`;
const certificateFile = `${paths.identity}/certificate.pem`;
const tlsCaFile = `${paths.identity}/authority.pem`;

/** Null also if the file has no valid key. A new key then replaces it. */
async function readKey(local: HostFiles): Promise<Secret | null> {
  const text = await local.read(keyFile);
  try {
    return text === null || !createPrivateKey(text) ? null : new Secret(text);
  } catch {
    return null;
  }
}

/** Null before the identity is complete. A port needs a complete one. */
export async function readIdentity(local: HostFiles): Promise<Identity | null> {
  const key = await readKey(local);
  const certificate = await local.read(certificateFile);
  const tlsCa = await local.read(tlsCaFile);
  if (key === null || certificate === null || tlsCa === null) return null;
  if (!isPair(certificate, key.reveal())) return null;
  return { key, certificate, tlsCa };
}

/** Whether the certificate fits this node, its key and TLS CA, and need not be renewed yet. */
export function isGood({ key, certificate, tlsCa }: Identity, ip: Ip, nowMs: number): boolean {
  // In this order, because only a valid pair can be inspected.
  if (!isPair(certificate, key.reveal()) || !isSignedBy(tlsCa, certificate)) return false;
  const facts = inspectCertificate(certificate);
  return facts.names.includes(ip) && isLasting(facts, certificateDays.agent, nowMs);
}

export interface IdentityPorts {
  readonly local: HostFiles;
  readonly volume: VolumeFiles;
  readonly nodeCertificates: NodeCertificates;
  readonly clock: Clock;
}

/**
 * Issues this node's certificate if it lacks a good one. Its key never leaves this disk. That needs
 * only the volume, so commands also reach a node whose certificate expired while the Swarm was down.
 * @returns the identity to use now; null if there is none
 */
export async function keepIdentity(ports: IdentityPorts, ip: Ip): Promise<Identity | null> {
  const { local, volume, nodeCertificates, clock } = ports;
  const identity = await readIdentity(local);
  const tlsCa = await volume.read(onVolume.tlsCa);
  if (tlsCa === null) return identity;
  if (identity?.tlsCa === tlsCa && isGood(identity, ip, clock.now())) return identity;
  const tlsCaKey = await volume.read(onVolume.tlsCaKey);
  // `replace-keys` may be between the two files.
  if (tlsCaKey === null || !isPair(tlsCa, tlsCaKey)) return identity;
  // The TLS CA is replaced if a stranger may have read the keys.
  const keepsKey = identity !== null && isSignedBy(tlsCa, identity.certificate);
  const key = keepsKey ? identity.key : await nodeCertificates.newKey();
  const signer = { certificate: tlsCa, key: new Secret(tlsCaKey) };
  const request = await nodeCertificates.request(key, ip);
  const certificate = await nodeCertificates.sign(signer, request, ip, certificateDays.agent);
  // The certificate is written last, because it marks the identity as complete.
  if (!keepsKey) await local.write(keyFile, key.reveal(), rootOnly);
  await local.write(tlsCaFile, tlsCa, rootOnly);
  await local.write(certificateFile, certificate, rootOnly);
  return { key, certificate, tlsCa };
}
