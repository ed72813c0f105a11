import {
  type AssessedPublisher,
  type ClusterSettings,
  krillPortOf,
  manifestWarningMs,
  paths,
} from '@krillmanager/core';
import { readReport, tcpAnswers } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { lastIfLate } from '@krillmanager/peers/limit-answers';
import { selfOf } from '@krillmanager/tasks';
import type { ContextOf } from '@krillmanager/tls/certificates/kept-context';
import type { View } from '../reconcile/view.ts';
import { ageingOf, withoutPublishersAgeing } from './read-ageing.ts';
import { type ServedContent, servedContent, servedKrillProxy } from './served-content.ts';
import type { Serving } from './status-sources.ts';

const nothingServed: ServedContent = {
  session: null,
  serial: null,
  httpProblem: 'nothing is served yet',
  certificateProblem: null,
  rsyncProblem: null,
};

/** A stalled disk may block all of the agent's threads for files, while NGINX and rsyncd serve. */
export const filesTimeoutMs = 250;

/** What krillsync reports of itself. Callers share one read, so a stalled disk keeps one thread. */
export const readSyncHealth = lastIfLate(
  () => readReport(`${paths.publish}/state/health.json`),
  filesTimeoutMs,
);

export const hasServices = ({ localState }: View): boolean =>
  (localState.serving?.spec.containers.length ?? 0) > 0 && localState.settings !== null;

export type ServingWatch = Omit<ReturnType<typeof servingWatch>, 'readContent'>;

/**
 * Asks NGINX and rsyncd as a client does, for status, readiness and health checks alike.
 * It needs neither Docker nor the volume.
 */
export function servingWatch(
  { local, clock }: Pick<Machine, 'local' | 'clock'>,
  contextOf: ContextOf,
  publishers: () => readonly AssessedPublisher[] | null,
) {
  const readTrustedCertificates = lastIfLate(async () => {
    // NGINX's certificate is verified by the cluster's TLS CA, or is itself trusted.
    const files = ['authority.pem', 'server.pem'].map((name) => `${paths.serving}/tls/${name}`);
    const certificates = await Promise.all(files.map((file) => local.read(file)));
    return certificates.filter((text) => text !== null).join('\n');
  }, filesTimeoutMs);

  const readContent = async ({ ports, krill, domains, uris, rsync }: ClusterSettings) => {
    // Not awaited here: an unreadable certificate says nothing about rsyncd.
    const trust = readTrustedCertificates().then((ca) =>
      contextOf(ca === '' ? {} : { ca, allowPartialTrustChain: true }),
    );
    return krill.mode === 'third-party'
      ? servedKrillProxy(domains.krill, trust, ports)
      : servedContent(domains.rrdp, trust, ports, { uris, rsync });
  };
  const readAgeing = async (settings: ClusterSettings, { role }: View) => {
    const [health, nowMs] = [await readSyncHealth(), clock.now()];
    const ageing = ageingOf(health, nowMs, manifestWarningMs(settings), role === 'mirror');
    return withoutPublishersAgeing(ageing, health, nowMs, publishers());
  };

  let lastSample: Serving | null = null;
  return {
    readContent,
    /** The result of the last observation that has ended, whoever asked for it. */
    last: () => lastSample,
    poll: async (view: View): Promise<Serving> => {
      const [self, { settings }] = [selfOf(view), view.localState];
      const serves = settings !== null && hasServices(view);
      const [content, ageing, krillAnswers] = await Promise.all([
        serves ? readContent(settings) : nothingServed,
        serves ? readAgeing(settings, view) : undefined,
        self !== null && settings !== null && tcpAnswers(self, krillPortOf(settings)),
      ]);
      lastSample = { content, ageing, krillAnswers };
      return lastSample;
    },
  };
}
