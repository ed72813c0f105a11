import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Ip, ipOfHost } from '@krillmanager/core';
import { orWhenMissing, readText } from '@krillmanager/host';

/** The nodes to which this server's glusterd connects, by its records. This works without a running glusterd. */
export async function readPoolPeers(records = '/var/lib/glusterd/peers'): Promise<readonly Ip[]> {
  const files = await orWhenMissing([], readdir(records));
  const texts = await Promise.all(
    files.map((file) => orWhenMissing('', readText(join(records, file)))),
  );
  // A peer may also have a plain address, which need not be the one that the cluster uses.
  const names = texts.join('\n').match(/(?<=^hostname\d+=)km-.+/gm) ?? [];
  return names.map(ipOfHost).filter((ip) => ip !== null);
}
