import { chmodSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { messageOf } from '@krillmanager/core';
import { writeExport } from '@krillmanager/krill-data';
import { actionsOf } from '../actions.ts';
import type { KrillProcess } from '../krill/krill-process.ts';
import type { Supervision } from '../supervision.ts';
import { freezeOf } from './freeze.ts';

/**
 * Serves exports of Krill's data on a Unix socket while Krill runs, for this node's agent and for root.
 * @param signal aborts when Krill has exited
 */
export function openExportSocket(
  { paths, log }: Pick<Supervision, 'paths' | 'log'>,
  krill: KrillProcess,
  signal: AbortSignal,
): void {
  let isBusy = false;
  const sendExport = async (response: ServerResponse): Promise<void> => {
    if (isBusy) return void response.writeHead(409).end();
    isBusy = true;
    try {
      response.writeHead(200, { 'content-type': 'application/x-tar' }).flushHeaders();
      const { files, stoodStillMs } = await writeExport(paths.data, freezeOf(krill), response);
      response.end();
      actionsOf({ paths, log }).record(
        'krill-freeze',
        `Krill's data was copied: ${files.length} files; Krill was frozen for ${stoodStillMs} ms`,
      );
    } catch (error) {
      log(`Krill's data was not copied: ${messageOf(error)}`);
      response.destroy();
    } finally {
      isBusy = false;
    }
  };
  const server = createServer((_request, response) => void sendExport(response));
  // Krill is more important than its exports.
  server.on('error', (error) => log(`Krill's data cannot be copied: ${messageOf(error)}`));
  rmSync(paths.exports, { force: true });
  server.listen(paths.exports, () => chmodSync(paths.exports, 0o600));
  const close = (): void => server.close().closeAllConnections();
  if (signal.aborted) close();
  signal.addEventListener('abort', close, { once: true });
}
