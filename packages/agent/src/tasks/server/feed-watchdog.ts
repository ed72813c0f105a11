import { notifySystemd } from '@krillmanager/host';
import { every } from '@krillmanager/tasks';
import type { Logger } from 'pino';

const watchdogMs = 10_000;

/**
 * systemd restarts the agent if its watchdog gets no message. The messages stop even if only the
 * loop hangs.
 * @returns a function that ends the messages
 */
export function feedWatchdog(
  watch: { readonly hangs: () => boolean },
  logger: Pick<Logger, 'error'>,
  notify: typeof notifySystemd = notifySystemd,
): () => void {
  let hasLoggedHang = false;
  const feed = (): void => {
    if (watch.hangs()) {
      if (!hasLoggedHang) logger.error('the loop hangs: systemd restarts this agent');
      hasLoggedHang = true;
      return;
    }
    const logFailure = (error: unknown) =>
      logger.error({ error: String(error) }, 'watchdog not fed');
    void notify('WATCHDOG=1').catch(logFailure);
  };
  return every(watchdogMs, feed);
}
