import type { IncomingMessage } from 'node:http';
import { createSecureContext } from 'node:tls';
import type { Shell } from '@krillmanager/audit';
import { isPlainUri } from '@krillmanager/audit';
import {
  type ClusterSettings,
  messageOf,
  notificationUri,
  repositoryUris,
} from '@krillmanager/core';
import { shown } from './address-result.ts';
import { fetchNotification } from './ask-over-rrdp.ts';
import { rsyncOptions } from './ask-over-rsync.ts';
import { fetchFrom } from './fetch-from-address.ts';
import type { RrdpReader } from './probe.ts';

type Reader = Pick<RrdpReader, 'notificationReader'>;

const headBytes = 64 * 1024;

/**
 * Asks this node's NGINX and rsyncd by the published names and paths. Other tasks judge the TLS
 * certificate, and how new the content is.
 * @param run runs a script that has rsync
 * @returns what clients do not get, or null
 */
export async function probeSelf(
  settings: ClusterSettings,
  reader: Reader,
  run: Shell['run'],
  address = '127.0.0.1',
): Promise<string | null> {
  let head: string;
  try {
    head = await fetchSnapshotHead(settings, reader, address);
  } catch (error) {
    return `NGINX: ${shown(messageOf(error))}`;
  }
  // One of them is enough, because rsync may not have the newest object yet.
  const uris = [...head.matchAll(/uri=["']([^"']+)["']/g)]
    .map(([, uri = '']) => uri)
    .filter((uri) => uri.startsWith(repositoryUris(settings).rsync) && isPlainUri(uri))
    .slice(0, 3);
  if (uris.length === 0) return null;
  const here = uris.map(
    (uri) => `rsync://${address}:${settings.ports.rsync}${new URL(uri).pathname}\n`,
  );
  const said = await run(script, here.join(''));
  return /^fetched$/m.test(said)
    ? null
    : `rsyncd, for ${uris[0]}: ${shown(said.split('\n')[0] || 'no content')}`;
}

/** rsyncd does not log connections from 127.0.0.2. */
const script = `while read -r uri; do
  rsync ${rsyncOptions.join(' ')} --address=127.0.0.2 -- "$uri" object 2>&1 </dev/null &&
    [ -s object ] && echo fetched && break
done; true`;

async function fetchSnapshotHead(settings: ClusterSettings, reader: Reader, address: string) {
  const client = {
    trust: createSecureContext({ ca: [] }),
    stop: new AbortController().signal,
    port: settings.uris.rrdpPort ?? settings.ports.https,
    // NGINX neither logs nor counts these requests.
    userAgent: 'krillmanager-agent',
  };
  const uri = notificationUri(settings);
  const source = { uri, read: reader.notificationReader(uri) };
  const { notified, problem } = await fetchNotification(address, source, client);
  if (notified === null) throw new Error(`${problem}`);
  const asked = { url: notified.snapshot.uri, method: 'GET' } as const;
  const { status, body } = await fetchFrom(address, asked, client, readHead);
  if (status !== 200) throw new Error(`HTTP status ${status} for the snapshot`);
  const [root = ''] = /<(?:\w+:)?snapshot\s[^>]*/.exec(body) ?? [];
  if (root.toLowerCase().includes(notified.session.toLowerCase())) return body;
  throw new Error('it answers with something else than the snapshot');
}

async function readHead(response: IncomingMessage): Promise<string> {
  let head = '';
  for await (const chunk of response) {
    head += chunk.toString('latin1');
    if (head.length >= headBytes) break;
  }
  return head;
}
