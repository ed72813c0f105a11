import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeFetcher } from '../packages/e2e/src/clients/node-fetcher.ts';
import type { Publisher } from '../packages/e2e/src/clients/publisher.ts';
import { serialOf } from './formed-cluster.ts';

const pollMs = 20;

interface Asked {
  readonly ips: readonly string[];
  readonly fetcher: NodeFetcher;
  readonly publisher: Publisher;
  readonly timeoutMs: number;
}

/**
 * Adds or removes the ROA. Its CA must have no other changes meanwhile.
 * @returns the milliseconds until Krill answered, and until the last node served the change
 */
export async function timeOfRoa(
  { ips, fetcher, publisher, timeoutMs }: Asked,
  isThere: boolean,
): Promise<{ readonly answeredMs: number; readonly servedMs: number }> {
  const notification = async (ip: string): Promise<Buffer> =>
    (await fetcher.getFrom(ip, '/rrdp/notification.xml')).body;
  const before = Math.max(...(await Promise.all(ips.map(notification))).map(serialOf));
  const began = performance.now();
  const passedMs = (): number => performance.now() - began;
  const served = async (ip: string): Promise<void> => {
    for (let last = before; ; await sleep(pollMs)) {
      const shown = await notification(ip);
      if (serialOf(shown) > last && (await changes(fetcher, ip, shown))) return;
      last = Math.max(last, serialOf(shown));
      if (passedMs() > timeoutMs) throw new Error(`${ip} stays at serial ${last}`);
    }
  };
  const answered = publisher.publish(isThere).then(passedMs);
  const [answeredMs] = await Promise.all([answered, ...ips.map(served)]);
  return { answeredMs, servedMs: passedMs() };
}

/**
 * Whether the newest serial changes the publisher's CA. Krill also publishes changes of other CAs.
 */
async function changes(fetcher: NodeFetcher, ip: string, shown: Buffer): Promise<boolean> {
  const [, path = ''] = /<delta [^>]*uri="https:\/\/[^/]+([^"]+)"/.exec(shown.toString()) ?? [];
  return (await fetcher.getFrom(ip, path)).body.includes('/benchmark-0/');
}
