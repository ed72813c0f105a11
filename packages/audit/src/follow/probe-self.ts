import { type ClusterSettings, notificationUri, repositoryUris } from '@krillmanager/core';
import type { Shell } from '../shell.ts';
import { rsyncOptions, shown } from './ask-server.ts';
import { type Followed, type Following, followRrdp } from './follow-rrdp.ts';

interface Node extends Pick<Followed, 'served'> {
  readonly address: string;
  /** It has rpki-client, and keeps its cache. */
  readonly validator: Shell;
  /** Runs a script that has rsync. */
  readonly rsync: Shell['run'];
}

/**
 * Asks this node's NGINX and rsyncd by the published names and paths. Other tasks judge the TLS
 * certificate, and how new the content is.
 */
export async function probeSelf(
  settings: ClusterSettings,
  { address, served, validator, rsync }: Node,
): Promise<Omit<Following, 'objects'>> {
  const { objects, ...found } = await followRrdp({
    notification: notificationUri(settings),
    rsync: repositoryUris(settings).rsync,
    server: { address, port: settings.uris.rrdpPort ?? settings.ports.https },
    served,
    shell: validator,
  });
  // One of them is enough, because rsync may not have the newest objects yet.
  const uris = objects.slice(0, 3);
  if (found.problem !== null || uris.length === 0) return found;
  const here = uris.map(
    (uri) => `rsync://${address}:${settings.ports.rsync}${new URL(uri).pathname}\n`,
  );
  const said = await rsync(script, here.join(''));
  if (/^fetched$/m.test(said)) return found;
  const why = shown(said.split('\n')[0] || 'no content');
  return { ...found, problem: `rsyncd, for ${uris[0]}: ${why}` };
}

/** rsyncd does not log connections from 127.0.0.2. */
const script = `while read -r uri; do
  rsync ${rsyncOptions.join(' ')} --address=127.0.0.2 -- "$uri" object 2>&1 </dev/null &&
    [ -s object ] && echo fetched && break
done; true`;
