import { readdir, readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { volumeName } from '@krillmanager/core';
import { readText } from '@krillmanager/host';

/** The call with which GlusterFS's clients ping a brick: one record of ONC RPC (RFC 5531). */
const ping = Buffer.alloc(44);
const [lastFragment, dumpProgram, pingProcedure] = [0x8000_0000, 123_451_501, 2];
for (const [at, word] of [lastFragment + 40, 1, 0, 2, dumpProgram, 1, pingProcedure].entries()) {
  ping.writeUInt32BE(word, at * 4);
}

/** Connects to this server's brick, at the port that its process was started with. */
async function connectToBrick(host: string): Promise<Socket> {
  const pids = `/run/gluster/vols/${volumeName}`;
  const [name = ''] = (await readdir(pids)).filter((each) => each.endsWith('.pid'));
  const pid = Number(await readText(join(pids, name)));
  const argv = (await readText(`/proc/${pid}/cmdline`)).split('\0');
  const port = Number(argv[argv.indexOf('--brick-port') + 1]);
  if (!(port > 0)) throw new Error('the brick does not run');
  const options = await readText(`/var/lib/glusterd/vols/${volumeName}/info`);
  if (!/^server\.ssl=on$/m.test(options)) return connect({ host, port });
  const read = (ending: string) =>
    readFile(`/etc/ssl/glusterfs.${ending}`).catch(() =>
      readFile(`/usr/lib/ssl/glusterfs.${ending}`),
    );
  // The brick is on this server, and gets only pings.
  const [cert, key] = [await read('pem'), await read('key')];
  return connectTls({ host, port, cert, key, rejectUnauthorized: false });
}

/**
 * Pings a brick over one lasting connection, because the brick logs each new one. The kernel accepts
 * connections for a process that hangs, so only an answer proves that it works.
 */
export function brickPinger(open: (host: string) => Promise<Socket> = connectToBrick) {
  let socket: Socket | null = null;
  return {
    /** Waits without a limit. @returns false if the brick does not run */
    ping: async (host: string, sent: () => void): Promise<boolean> => {
      if (socket === null || socket.destroyed) {
        socket = await open(host).catch(() => null);
        socket?.on('error', () => undefined).unref();
      }
      const asked = socket;
      if (asked === null) return false;
      return new Promise((resolve) => {
        const end = (answer: unknown): void => {
          asked.off('data', end).off('close', end);
          resolve(Buffer.isBuffer(answer));
        };
        asked.on('data', end).on('close', end).write(ping);
        sent();
      });
    },
    close: (): void => void socket?.destroy(),
  };
}
