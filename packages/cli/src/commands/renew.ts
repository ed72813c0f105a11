import {
  type ClusterSettings,
  certificateDays,
  chainExpiryMs,
  exitCodes,
  isLasting,
  onVolume,
  UserError,
} from '@krillmanager/core';
import { issueCertificate } from '@krillmanager/plan';
import { currentSettings } from '../configuration/current-settings.ts';
import { awaitCertificate } from '../init/await-clients.ts';
import { getPublicCertificate } from '../init/public-certificate.ts';
import type { Context } from '../run/context.ts';
import { takeLock } from '../run/take-lock.ts';

/** Renews the certificate that the nodes present, if that is due or forced. All nodes take it up. */
export async function renewCommand(context: Context): Promise<number> {
  const { machine, print } = context;
  machine.requireRoot('krillmanager renew');
  const { settings, readable } = await currentSettings(machine);
  if (settings === null || !readable) {
    throw new UserError('the volume with the certificate cannot be read here', {
      hint: 'run the command on a node of the cluster, and see "krillmanager status"',
    });
  }
  const renewed = await renew(context, settings);
  if (renewed) await awaitCertificate(settings.nodes, machine);
  const pem = (await machine.files.read(onVolume.certificate)) ?? '';
  const notAfter = new Date(chainExpiryMs(await machine.certificates.inspect(pem))).toISOString();
  const text = renewed
    ? `Renewed. It is valid until ${notAfter}.`
    : `Not due: it is valid until ${notAfter}. "krillmanager renew --force" renews it now.`;
  print({ renewed, notAfter }, `${text}\n`);
  return exitCodes.ok;
}

async function renew(
  { machine, options: { force = false }, log }: Context,
  { tls, domains }: ClusterSettings,
): Promise<boolean> {
  if (tls.mode === 'own') {
    throw new UserError('the certificate is from your own files, which the agents follow', {
      hint: `renew ${tls.certificate} on any node that has it`,
    });
  }
  if (tls.mode === 'acme')
    return (await getPublicCertificate(machine, { force, log })) === 'issued';
  const lock = await takeLock('krillmanager renew', machine);
  try {
    const pem = (await machine.files.read(onVolume.certificate)) ?? '';
    const facts = await machine.certificates.inspect(pem);
    if (!force && isLasting(facts, certificateDays.server, machine.clock.now())) return false;
    await issueCertificate([...new Set(Object.values(domains))].sort(), machine);
    return true;
  } finally {
    await lock.release();
  }
}
