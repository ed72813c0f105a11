import {
  type Clock,
  type ClusterSettings,
  type Fault,
  fault,
  type HostFiles,
  paths,
} from '@krillmanager/core';
import { isSignedBy, judgeServer } from '@krillmanager/host';
import { periodic } from '../node/periodic.ts';
import type { View } from '../node/view.ts';

/** The interval while the certificate is valid. New files in NGINX are checked at once. */
const everyMs = 300_000;
const againMs = 10_000;

type Verdict = Awaited<ReturnType<typeof judgeServer>>;

const untrusted = (flaw: string): Fault =>
  fault(
    'certificate-untrusted',
    `NGINX: its certificate ${flaw}`,
    'see "krillmanager certs", and replace the certificate',
  );

/** Verifies the certificate of this node's NGINX as clients do. */
export function servedCertificateWatch(
  local: Pick<HostFiles, 'read'>,
  clock: Pick<Clock, 'now'>,
  judge: typeof judgeServer = judgeServer,
) {
  const found = {
    /** Why clients cannot verify this node. Reported if two looks in a row find it. */
    faults: [] as readonly Fault[],
    /** Why some clients may be unable to verify it. This cannot be decided here. */
    note: null as string | null,
  };
  let loaded: string | null = null;
  let wasFaulty = false;

  const ask = async ({ tls, domains, ports }: ClusterSettings): Promise<Verdict> => {
    const asked = { port: ports.https, names: [...new Set(Object.values(domains))] };
    const read = (name: string) => local.read(`${paths.serving}/tls/${name}`);
    const authority = await read('authority.pem');
    // Until a public authority has issued one, the certificate is from the cluster's own authority.
    const isOwn =
      tls.mode === 'private' ||
      (tls.mode === 'acme' && isSignedBy(authority ?? '', (await read('server.pem')) ?? ''));
    if (!isOwn) return judge({ ...asked, authority: null });
    return authority === null ? {} : judge({ ...asked, authority });
  };

  const look = async ({ memory }: View): Promise<void> => {
    loaded = memory.loaded;
    const { settings, serving } = memory;
    const serves = (serving?.spec.containers.length ?? 0) > 0 && settings?.stopped !== true;
    // If NGINX does not answer, another check reports that.
    const { fault: flaw, warning }: Verdict =
      serves && settings !== null ? await ask(settings).catch(() => ({})) : {};
    const isFaulty = flaw !== undefined;
    // For a moment after a change, NGINX still presents the old certificate.
    found.faults = isFaulty && wasFaulty ? [untrusted(flaw)] : [];
    found.note = warning === undefined ? null : `the certificate ${warning}`;
    wasFaulty = isFaulty;
  };
  const restMs = ({ memory }: View): number => {
    if (memory.loaded !== loaded) return 0;
    return wasFaulty ? againMs : everyMs;
  };
  return Object.assign(found, { look: periodic(restMs, clock.now, look) });
}
