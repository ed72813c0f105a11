import {
  allRoles,
  type ClusterSettings,
  certificateDays,
  isLasting,
  onVolume,
  readSettings,
} from '@krillmanager/core';
import { issueCertificate, issueKrillCertificate, renewTlsCa } from '@krillmanager/plan';
import { failsAs, publishedSettings, type Task } from '@krillmanager/tasks';
import type { TlsTaskPorts } from './ports.ts';

/** Renews the certificates of the cluster's own TLS CA. */
export function renewCertificates(ports: TlsTaskPorts): Task {
  const { files, volumeLock, link, log } = ports;
  const findDue = async (): Promise<readonly Renewal[]> => {
    const settings = await readSettings(files);
    return settings === null ? [] : dueRenewals(settings, ports);
  };
  return {
    name: 'certificates',
    roles: allRoles,
    everyMs: 30_000,
    runsOn: 'leader',
    isNeeded: (view) => publishedSettings(view) !== null,
    retryMs: 30_000,
    run: async (view) => {
      const [first] = await findDue();
      if (first === undefined) return;
      // With a wrong clock, all certificates seem due, and new ones would be invalid elsewhere.
      if (!link.sharesTime(view)) throw new Error(describeClockWait(first.what));
      // `init` issues certificates, too. If it has the lock, a later run tries.
      const lock = await volumeLock('renewal of certificates').tryLock();
      if (!lock.held) return;
      try {
        // Again, because the previous holder of the lock may have replaced them.
        for (const { what, issue } of await findDue()) {
          await issue();
          log(`renewed: ${what}`);
        }
      } finally {
        await lock.release();
      }
    },
    explain: failsAs(
      'certificate-not-renewed',
      '',
      'remove the cause: the agent tries again twice a minute',
    ),
  };
}

const describeClockWait = (what: string): string =>
  `${what} is due to be renewed. The renewal waits until this server reaches a majority of the nodes, and their clocks agree with its own`;

interface Renewal {
  readonly what: string;
  readonly issue: () => Promise<void>;
}

/** Certificates of the cluster's own TLS CA that expire soon or are invalid. */
async function dueRenewals(
  { tls, domains }: ClusterSettings,
  ports: TlsTaskPorts,
): Promise<readonly Renewal[]> {
  const names = [...new Set(Object.values(domains))].sort();
  const renewals: Renewal[] = [];
  const { server, tlsCa } = certificateDays;
  if (await isDue(ports, tlsCaPair, tlsCa)) {
    renewals.push({ what: "the cluster's TLS CA", issue: () => renewTlsCa(ports) });
  }
  const isPrivate = tls.mode === 'private' || (tls.mode === 'acme' && (await servesOwn(ports)));
  if (isPrivate && (await isDue(ports, serverPair, server))) {
    renewals.push({
      what: `certificate for ${names.join(', ')}`,
      issue: () => issueCertificate(names, ports),
    });
  }
  // Krill reads its certificate only when it starts. About three years remain for a restart.
  if (await isDue(ports, krillPair, tlsCa)) {
    renewals.push({ what: "Krill's certificate", issue: () => issueKrillCertificate(ports) });
  }
  return renewals;
}

/** Until the ACME server has issued one, the certificate is from the cluster's own TLS CA. */
async function servesOwn({ files, certificates }: TlsTaskPorts): Promise<boolean> {
  const served = await files.read(onVolume.certificate);
  const tlsCa = await files.read(onVolume.tlsCa);
  return served !== null && tlsCa !== null && certificates.isSignedBy(tlsCa, served);
}

const tlsCaPair = { certificate: onVolume.tlsCa, key: onVolume.tlsCaKey };
const serverPair = { certificate: onVolume.certificate, key: onVolume.certificateKey };
const krillPair = { certificate: onVolume.krillCertificate, key: onVolume.krillKey };

/**
 * Also true for a pair that an interrupted process left incomplete, and for one from another TLS CA,
 * e.g. from a backup. `init` issues missing certificates.
 */
async function isDue(
  { files, certificates, clock, tls: { isPair } }: TlsTaskPorts,
  pair: { readonly certificate: string; readonly key: string },
  days: number,
): Promise<boolean> {
  const certificate = await files.read(pair.certificate);
  const key = await files.read(pair.key);
  if (certificate === null || key === null) return false;
  const tlsCa = await files.read(onVolume.tlsCa);
  const isFromOtherCa = tlsCa !== null && !(await certificates.isSignedBy(tlsCa, certificate));
  if (isFromOtherCa || !isPair(certificate, key)) return true;
  return !isLasting(await certificates.inspect(certificate), days, clock.now());
}
