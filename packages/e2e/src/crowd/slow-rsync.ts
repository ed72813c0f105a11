import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { SlowLink } from './slow-link.ts';

/** Real rsync clients that fetch a large file over slow links. @returns what stops them */
export async function startSlowRsync(ip: string, path: string, count: number): Promise<() => void> {
  const links: SlowLink[] = [];
  const countSlow = (): number => links.filter(({ isSlow }) => isSlow).length;
  const relay = createServer((client) => {
    const link = new SlowLink({ host: ip, port: 873 });
    links.push(link);
    client.pipe(link).pipe(client);
    link.on('error', () => client.destroy());
    client.on('error', () => undefined).on('close', () => link.destroy());
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const uri = `rsync://127.0.0.1:${(relay.address() as AddressInfo).port}/${path}`;
  const directory = temporaryDirectory();
  const clients = Array.from({ length: count }, (_, at) =>
    spawn('rsync', [uri, join(directory, String(at))], { stdio: 'ignore' }),
  );
  const stop = (): void => {
    for (const client of clients) client.kill();
    for (const link of links) link.destroy();
    relay.close();
  };
  await waitUntil(
    () => countSlow() === count,
    () => `${count} transfers, not ${countSlow()}`,
  ).catch((error: unknown) => {
    stop();
    throw error;
  });
  return stop;
}
