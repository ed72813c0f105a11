import { readdir } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { volumeName } from '@krillmanager/core';
import { readText } from '@krillmanager/host';
import { readTlsFile } from '../glusterd/glusterfs-tls-files.ts';

/** The call with which GlusterFS's clients ping a brick: one record of ONC RPC (RFC 5531). */
const ping = Buffer.alloc(44);
const [lastFragment, dumpProgram, pingProcedure] = [0x8000_0000, 123_451_501, 2];
// The words: record mark with the length, call id, CALL, RPC version, program, its version, procedure.
for (const [at, word] of [lastFragment + 40, 1, 0, 2, dumpProgram, 1, pingProcedure].entries()) {
  ping.writeUInt32BE(word, at * 4);
}

const maxReplyBytes = 4096;
const isWholeRecord = (bytes: Buffer): boolean =>
  bytes.length >= 4 &&
  bytes.length - 4 >= Math.min(bytes.readUInt32BE() % lastFragment, maxReplyBytes);

/**
 * The port that this server's brick was started with.
 * @throws Error if it does not run
 */
export async function readBrickPort(): Promise<number> {
  const pidDir = `/run/gluster/vols/${volumeName}`;
  const [name = ''] = (await readdir(pidDir)).filter((each) => each.endsWith('.pid'));
  const pid = Number(await readText(join(pidDir, name)));
  const argv = (await readText(`/proc/${pid}/cmdline`)).split('\0');
  const port = Number(argv[argv.indexOf('--brick-port') + 1]);
  if (!(port > 0)) throw new Error('the brick does not run');
  return port;
}

export async function connectToBrick(host: string, port: number): Promise<Socket> {
  const options = await readText(`/var/lib/glusterd/vols/${volumeName}/info`);
  if (!/^server\.ssl=on$/m.test(options)) return connect({ host, port });
  // The brick's certificate is not checked, because it gets only pings. A false answer could prevent a
  // shut-out, but not cause one.
  const [cert, key] = [await readTlsFile('pem'), await readTlsFile('key')];
  return connectTls({ host, port, cert, key, rejectUnauthorized: false });
}

/**
 * Pings a brick over one persistent connection, because the brick logs each new one. The kernel accepts
 * connections for a process that hangs, so only an answer proves that it works.
 */
export function brickPinger(open: () => Promise<Socket>) {
  let socket: Socket | null = null;
  return {
    /** Waits without a limit. @returns false if the brick does not run */
    ping: async (onSent: () => void): Promise<boolean> => {
      if (socket === null || socket.destroyed) {
        socket = await open().catch(() => null);
        socket?.on('error', () => undefined).unref();
      }
      const connection = socket;
      if (connection === null) return false;
      return new Promise((resolve) => {
        let reply = Buffer.alloc(0);
        const end = (): void => {
          connection.off('data', onData).off('close', end);
          resolve(isWholeRecord(reply));
        };
        // With TLS, a reply comes in pieces. A late piece must not pass for a quick reply to the next ping.
        const onData = (piece: Buffer): void => {
          reply = Buffer.concat([reply, piece]);
          if (isWholeRecord(reply)) end();
        };
        connection.on('data', onData).on('close', end).write(ping);
        onSent();
      });
    },
    close: (): void => void socket?.destroy(),
  };
}
