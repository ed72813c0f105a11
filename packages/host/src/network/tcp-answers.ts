import { once } from 'node:events';
import { createConnection } from 'node:net';
import { errorCode } from '../files/read-text.ts';

/** True if a program accepts a connection within a second. */
export const tcpAnswers = async (host: string, port: number): Promise<boolean> =>
  (await probePort(host, port)) === 'accepted';

/** True if the machine answers within a second. A refused connection is an answer too. */
export const tcpReaches = async (host: string, port: number): Promise<boolean> =>
  (await probePort(host, port)) !== 'none';

async function probePort(host: string, port: number): Promise<'accepted' | 'refused' | 'none'> {
  const socket = createConnection({ host, port, timeout: 1000 });
  socket.on('timeout', () => socket.destroy(new Error('no answer')));
  try {
    await once(socket, 'connect');
    return 'accepted';
  } catch (error) {
    return errorCode(error) === 'ECONNREFUSED' ? 'refused' : 'none';
  } finally {
    socket.destroy();
  }
}
