import { createPrivateKey } from 'node:crypto';
import {
  type Clock,
  certificateDays,
  type HostFiles,
  type Ip,
  isLasting,
  onVolume,
  paths,
  readableToAll,
  rootOnly,
  Secret,
  type VolumeFiles,
} from '@krillmanager/core';
import { inspectCertificate, isSignedBy } from '@krillmanager/tls/certificates/certificate-names';
import { isPair } from '@krillmanager/tls/certificates/compare-certificates';
import type { NodeCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { requestPath } from './requests.ts';

/** The agent's key and certificate, and the authority that it trusts; on the local disk. */
export interface Identity {
  readonly key: Secret;
  readonly certificate: string;
  readonly authority: string;
}

const keyFile = `${paths.identity}/key.pem`;
/** For another authority. The present key stays in use until this one has its certificate. */
const nextKeyFile = `${paths.identity}/next-key.pem`;
const certificateFile = `${paths.identity}/certificate.pem`;
const authorityFile = `${paths.identity}/authority.pem`;

/** Null also if the file has no valid key. A new key then replaces it. */
async function readKey(local: HostFiles, file = keyFile): Promise<Secret | null> {
  const text = await local.read(file);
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
  const authority = await local.read(authorityFile);
  if (key === null || certificate === null || authority === null) return null;
  if (!isPair(certificate, key.reveal())) return null;
  return { key, certificate, authority };
}

/** Whether the certificate fits this node, its key and authority, and need not be renewed yet. */
export function isGood({ key, certificate, authority }: Identity, ip: Ip, nowMs: number): boolean {
  // In this order, because only a valid pair can be inspected.
  if (!isPair(certificate, key.reveal()) || !isSignedBy(authority, certificate)) return false;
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
 * Does the next missing step towards a certificate that need not be renewed yet. The first step
 * creates the key, which never leaves this disk. The next one writes a request to the volume. The
 * last one adopts the certificate that a manager's agent signed.
 * @returns the identity to use now, even if it expires soon; null if there is none
 */
export async function keepIdentity(ports: IdentityPorts, ip: Ip): Promise<Identity | null> {
  const { local, volume, clock } = ports;
  const held = await readIdentity(local);
  const authority = await volume.read(onVolume.authority);
  if (authority === null) return held;
  if (held?.authority === authority && isGood(held, ip, clock.now())) return held;
  // An authority is replaced if a stranger may have read the keys.
  const isReplaced = held !== null && !isSignedBy(authority, held.certificate);
  const isChanging = isReplaced || (await readKey(local, nextKeyFile)) !== null;
  const key = await ownKey(ports, isChanging ? nextKeyFile : keyFile);
  const certificate = await volume.read(onVolume.agentCertificate(ip));
  const offered = certificate === null ? null : { key, certificate, authority };
  if (offered !== null && isGood(offered, ip, clock.now())) {
    // The authority is written first, because the certificate marks the identity as complete.
    await local.write(authorityFile, authority, rootOnly);
    if (isChanging) await local.write(keyFile, key.reveal(), rootOnly);
    await local.write(certificateFile, offered.certificate, rootOnly);
    await local.remove(nextKeyFile);
    return offered;
  }
  await ask(ports, key, ip);
  return held;
}

async function ownKey({ local, nodeCertificates }: IdentityPorts, file: string): Promise<Secret> {
  const key = await readKey(local, file);
  if (key !== null) return key;
  const made = await nodeCertificates.newKey();
  await local.write(file, made.reveal(), rootOnly);
  return made;
}

async function ask({ volume, nodeCertificates }: IdentityPorts, key: Secret, ip: Ip) {
  const path = requestPath({ ip, wants: 'certificate' });
  if ((await volume.read(path)) !== null) return;
  await volume.write(path, await nodeCertificates.request(key, ip), readableToAll);
}
