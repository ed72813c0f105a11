import { type IncomingMessage, request } from 'node:http';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { exitCodes, type Ip, paths, supervisorReports, UserError } from '@krillmanager/core';
import {
  errorCode,
  type Route,
  sendRequest,
  withoutLinks,
  withSmallMemory,
} from '@krillmanager/host';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';
import { exportAtRest } from './export-at-rest.ts';

export const exportPath = '/krill-copy';
const socket = `${paths.supervisor}/${supervisorReports.exports}`;

/** GET /krill-copy on the cluster port: an export of Krill's data; 404 if Krill does not run here. */
export const exportRoute =
  (socketPath: string = socket): Route =>
  async (_query, response, signal) => {
    const answer = await askSupervisor(socketPath);
    response.writeHead(answer?.statusCode ?? 404).flushHeaders();
    if (answer === null) return void response.end();
    await withSmallMemory(() => pipeline(answer, response, { signal })).finally(() =>
      answer.destroy(),
    );
  };

/** Null if no supervisor listens, because Krill does not run on this node. */
const askSupervisor = (socketPath: string): Promise<IncomingMessage | null> =>
  withoutLinks(dirname(socketPath), (view) => askSocket(join(view, basename(socketPath))));

const askSocket = (socketPath: string): Promise<IncomingMessage | null> =>
  sendRequest(request({ socketPath, path: exportPath, agent: false })).catch((error: unknown) => {
    if (['ENOENT', 'ECONNREFUSED'].includes(errorCode(error) ?? '')) return null;
    throw error;
  });

/**
 * An export of Krill's data, as tar archives (see writeExport).
 * @param krill the node on which Krill runs; null if it runs on none
 */
export async function fetchExport(machine: AskingMachine, krill: Ip | null): Promise<Readable> {
  if (krill === null) return exportAtRest();
  const answer = machine.addresses().includes(krill)
    ? await askSupervisor(socket)
    : await askNode(machine, krill, exportPath);
  if (answer?.statusCode === 200) return Readable.from(failIfTruncated(answer));
  answer?.resume();
  if (answer?.statusCode === 409) {
    throw new UserError("another copy of Krill's data is being made", {
      hint: 'wait until that backup is done, then run the command again',
      exitCode: exitCodes.locked,
    });
  }
  throw new UserError(`Krill on ${krill} gives no copy of its data`, {
    hint: 'it may be starting or failing over: see "krillmanager status", then run the command again',
  });
}

/** A connection that ends early must not look like the end of the export. */
export async function* failIfTruncated(answer: IncomingMessage): AsyncIterable<Buffer> {
  const truncation = (cause?: unknown) =>
    new UserError("the transfer of Krill's data was interrupted", {
      hint: 'Krill may have failed over, or the volume is slow: see "krillmanager logs krill", then run the command again',
      cause,
    });
  try {
    yield* answer as AsyncIterable<Buffer>;
  } catch (cause) {
    throw truncation(cause);
  }
  if (!answer.complete) throw truncation();
}
