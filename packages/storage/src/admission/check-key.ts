import { randomInt } from 'node:crypto';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { glusterdPort, type Ip } from '@krillmanager/core';
import { keyCheckPorts } from '@krillmanager/host';

/**
 * - `proved`: the server has a key that GlusterFS trusts. Without TLS, any listener passes.
 * - `stranger`: it accepts the connection, and the handshake fails.
 * - `silent`: nothing listens, or it does not answer in time.
 */
export type KeyCheck = 'proved' | 'stranger' | 'silent';

export type TlsFiles = Readonly<Record<'cert' | 'key' | 'ca', Buffer | string>>;

const connectTimeoutMs = 1500;
const handshakeTimeoutMs = 5000;

/** Makes the handshake that GlusterFS would make with the glusterd at this address. */
export function checkKey(host: Ip, tls: TlsFiles | null, port = glusterdPort): Promise<KeyCheck> {
  const { promise, resolve, reject } = Promise.withResolvers<KeyCheck>();
  const localPort = randomInt(keyCheckPorts.first, keyCheckPorts.last + 1);
  const socket = connect({ host, port, localPort });
  let timer = setTimeout(resolve, connectTimeoutMs, 'silent');
  let failure: KeyCheck = 'silent';
  socket.on('error', () => resolve(failure));
  socket.once('connect', () => {
    if (tls === null) return resolve('proved');
    failure = 'stranger';
    clearTimeout(timer);
    timer = setTimeout(resolve, handshakeTimeoutMs, 'silent');
    try {
      // GlusterFS's certificates name no address.
      connectTls({ socket, ...tls, checkServerIdentity: () => undefined })
        .once('secureConnect', () => resolve('proved'))
        .once('close', () => resolve(failure))
        .on('error', () => resolve(failure));
    } catch (error) {
      reject(error);
    }
  });
  return promise.finally(() => {
    clearTimeout(timer);
    // A reset frees the local port at once.
    if (socket.connecting || socket.destroyed) socket.destroy();
    else socket.resetAndDestroy();
  });
}
