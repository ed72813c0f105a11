import { chmodSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { messageOf } from '@krillmanager/core';
import { writeExport } from '@krillmanager/krill-data';
import { actionsOf } from '../actions.ts';
import type { KrillProcess } from '../krill/krill-process.ts';
import type { Supervision } from '../supervision.ts';
import { standStillOf } from './stand-still.ts';

/**
 * Gives exports of Krill's data to this node's agent and to root, over a socket, while Krill runs.
 * @param over aborted when Krill has exited
 */
export function openExportPort(
  { places, say }: Pick<Supervision, 'places' | 'say'>,
  krill: KrillProcess,
  over: AbortSignal,
): void {
  let busy = false;
  const copy = async (to: ServerResponse): Promise<void> => {
    if (busy) return void to.writeHead(409).end();
    busy = true;
    try {
      to.writeHead(200, { 'content-type': 'application/x-tar' }).flushHeaders();
      const { files, stoodStillMs } = await writeExport(places.data, standStillOf(krill), to);
      to.end();
      actionsOf({ places, say }).record(
        'krill-freeze',
        `Krill's data was copied: ${files.length} files; Krill stood still for ${stoodStillMs} ms`,
      );
    } catch (error) {
      say(`Krill's data was not copied: ${messageOf(error)}`);
      to.destroy();
    } finally {
      busy = false;
    }
  };
  const server = createServer((_request, to) => void copy(to));
  // Krill is more important than its exports.
  server.on('error', (error) => say(`Krill's data cannot be copied: ${messageOf(error)}`));
  rmSync(places.exports, { force: true });
  server.listen(places.exports, () => chmodSync(places.exports, 0o600));
  const close = (): void => {
    server.close();
    server.closeAllConnections();
  };
  if (over.aborted) close();
  over.addEventListener('abort', close, { once: true });
}
