import { createHash } from 'node:crypto';
import type { FileReference } from '@krillmanager/rrdp/notification';
import { RrdpScanner } from '@krillmanager/rrdp/rrdp-scanner';
import { SourceMoved } from '../krillsync-error.ts';
import { fromAnyOrigin, nameWithLocation, type Source } from './source.ts';

/** Keeps messages and health.json small. */
const modulesMaxCount = 100;

/** The sorted names of the rsync modules in a snapshot's URIs. Nothing is written. */
export const listModules = (source: Source, snapshot: FileReference): Promise<readonly string[]> =>
  fromAnyOrigin(source, async (origin) => {
    await using file = await origin.open(snapshot.path);
    const what = nameWithLocation(snapshot.uri, file.location);
    const modules = new Set<string>();
    const publish = (uri = ''): void => {
      const module = /^rsync:\/\/[^/]+\/([!-.0-~]{1,255})\//i.exec(uri)?.[1];
      if (module !== undefined && modules.size < modulesMaxCount) modules.add(module);
    };
    const scanner = new RrdpScanner(what, {
      root() {},
      skip() {},
      element: (_name, attributes) => publish(attributes.get('uri')),
      publish,
    });
    const hash = createHash('sha256');
    for await (const chunk of file.chunks()) {
      hash.update(chunk);
      scanner.write(chunk);
    }
    if (hash.digest('hex') === snapshot.hash) return [...modules].toSorted();
    throw new SourceMoved(`${what} has another hash than the notification says`);
  });
