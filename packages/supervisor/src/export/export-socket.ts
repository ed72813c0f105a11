import { chmodSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { messageOf } from '@krillmanager/core';
import { writeExport } from '@krillmanager/krill-data';
import { actionsOf } from '../actions.ts';
import type { KrillProcess } from '../krill/krill-process.ts';
import type { Supervision } from '../supervision.ts';
import { freezeOf } from './freeze.ts';

/**
 * Gives exports of Krill's data to this node's agent and to root, over a socket, while Krill runs.
 * @param over aborted when Krill has exited
 */
export function openExportSocket(
  { paths, log }: Pick<Supervision, 'paths' | 'log'>,
  krill: KrillProcess,
  signal: AbortSignal,
): void {
  let busy = false;
  const copy = async (to: ServerResponse): Promise<void> => {
    if (busy) return void to.writeHead(409).end();
    busy = true;
    try {
      to.writeHead(200, { 'content-type': 'application/x-tar' }).flushHeaders();
      const { files, stoodStillMs } = await writeExport(paths.data, freezeOf(krill), to);
      to.end();
      actionsOf({ paths, log }).record(
        'krill-freeze',
        `Krill's data was copied: ${files.length} files; Krill stood still for ${stoodStillMs} ms`,
      );
    } catch (error) {
      log(`Krill's data was not copied: ${messageOf(error)}`);
      to.destroy();
    } finally {
      busy = false;
    }
  };
  const server = createServer((_request, to) => void copy(to));
  // Krill is more important than its exports.
  server.on('error', (error) => log(`Krill's data cannot be copied: ${messageOf(error)}`));
  rmSync(paths.exports, { force: true });
  server.listen(paths.exports, () => chmodSync(paths.exports, 0o600));
  const close = (): void => {
    server.close();
    server.closeAllConnections();
  };
  if (signal.aborted) close();
  signal.addEventListener('abort', close, { once: true });
}
