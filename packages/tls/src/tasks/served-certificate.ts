import { allRoles, type ClusterSettings, type Fault, fault, paths } from '@krillmanager/core';
import { hasSettings, isRunning, settingsOf, type Task } from '@krillmanager/tasks';
import { isSignedBy } from '../certificates/certificate-names.ts';
import type { judgeServer } from '../certificates/judge-pair.ts';
import type { TlsTaskPorts } from './ports.ts';

/** The interval while the certificate is valid. New files in NGINX are checked at once. */
const everyMs = 300_000;
const retryMs = 10_000;

type Verdict = Awaited<ReturnType<typeof judgeServer>>;

const untrusted = (flaw: string): Fault =>
  fault(
    'certificate-untrusted',
    `NGINX: its certificate ${flaw}`,
    'see "krillmanager certs", and replace the certificate',
  );

/** Verifies the certificate of this node's NGINX as clients do. */
export function checkServedCertificate({ local, tls: { judgeServer: judge } }: TlsTaskPorts): Task {
  let wasFaulty = false;

  const ask = async ({ tls, domains, ports }: ClusterSettings): Promise<Verdict> => {
    const server = { port: ports.https, names: [...new Set(Object.values(domains))] };
    const read = (name: string) => local.read(`${paths.serving}/tls/${name}`);
    const tlsCa = await read('authority.pem');
    // Until the ACME server has issued one, the certificate is from the cluster's own TLS CA.
    const isOwn =
      tls.mode === 'private' ||
      (tls.mode === 'acme' && isSignedBy(tlsCa ?? '', (await read('server.pem')) ?? ''));
    if (!isOwn) return judge({ ...server, tlsCa: null });
    return tlsCa === null ? {} : judge({ ...server, tlsCa });
  };

  return {
    name: 'served-certificate',
    roles: allRoles,
    everyMs: () => (wasFaulty ? retryMs : everyMs),
    isNeeded: (view) => hasSettings(view) && isRunning(view),
    dependsOn: ({ localState }) => localState.loaded ?? '',
    run: async (view) => {
      // If NGINX does not answer, another check reports that.
      const { fault: flaw, warning }: Verdict = await ask(settingsOf(view)).catch(() => ({}));
      // For a moment after a change, NGINX still presents the old certificate.
      const faults = flaw !== undefined && wasFaulty ? [untrusted(flaw)] : [];
      wasFaulty = flaw !== undefined;
      return { faults, notes: warning === undefined ? [] : [`the certificate ${warning}`] };
    },
  };
}
