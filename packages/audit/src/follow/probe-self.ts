import { type ClusterSettings, notificationUri, repositoryUris } from '@krillmanager/core';
import type { Shell } from '../shell.ts';
import { rsyncOptions, sanitiseText } from './ask-server.ts';
import { followRrdp, type RrdpResult, type RrdpTarget } from './follow-rrdp.ts';

interface ProbedNode extends Pick<RrdpTarget, 'served'> {
  readonly address: string;
  /** A shell that can run rpki-client, and keeps its cache between runs. */
  readonly validator: Shell;
  /** Runs a shell script where rsync is installed. */
  readonly rsync: Shell['run'];
}

/**
 * Fetches from this node as a relying party does: first the repository over RRDP, then one of its
 * objects over rsync. Other tasks check the TLS certificate and the age of the content.
 */
export async function probeSelf(
  settings: ClusterSettings,
  { address, served, validator, rsync }: ProbedNode,
): Promise<Omit<RrdpResult, 'objects'>> {
  const { objects, ...rrdpResult } = await followRrdp({
    notification: notificationUri(settings),
    rsync: repositoryUris(settings).rsync,
    server: { address, port: settings.uris.rrdpPort ?? settings.ports.https },
    served,
    shell: validator,
  });
  // The rsync tree may lack the newest objects, so one success out of three is enough.
  const uris = objects.slice(0, 3);
  if (rrdpResult.problem !== null || uris.length === 0) return rrdpResult;
  const localUris = uris.map(
    (uri) => `rsync://${address}:${settings.ports.rsync}${new URL(uri).pathname}\n`,
  );
  const output = await rsync(script, localUris.join(''));
  if (/^fetched$/m.test(output)) return rrdpResult;
  const why = sanitiseText(output.split('\n')[0] || 'no content');
  return { ...rrdpResult, problem: `rsyncd, for ${uris[0]}: ${why}` };
}

/** It connects from 127.0.0.2, which our rsyncd does not log, so probes stay out of its log. */
const script = `while read -r uri; do
  rsync ${rsyncOptions.join(' ')} --address=127.0.0.2 -- "$uri" object 2>&1 </dev/null &&
    [ -s object ] && echo fetched && break
done; true`;
