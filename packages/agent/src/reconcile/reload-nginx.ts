import { type Clock, type Containers, UserError, until } from '@krillmanager/core';

/** Adds the hash of its files to what NGINX answers on its status port (templates/nginx.conf). */
export const withHash = (nginxConf: string, hash: string): string =>
  nginxConf.replace('return 200 "ok\\n"', `return 200 "ok ${hash}\\n"`);

interface ReloadPorts {
  readonly containers: Pick<Containers, 'signal'>;
  /** The answer on NGINX's status port. */
  readonly nginxStatus: () => Promise<string>;
  readonly clock: Clock;
}

/** If another program has a port, NGINX tries for some seconds to get it. */
const loadTimeoutMs = 10_000;

/**
 * If NGINX refuses its files, it ignores the signal and says so only in its log.
 * @throws UserError if it still answers as before
 */
export async function reloadNginx(hash: string, ports: ReloadPorts): Promise<void> {
  const { containers, nginxStatus, clock } = ports;
  await containers.signal('nginx', 'SIGHUP');
  const isLoaded = async (): Promise<boolean> => (await nginxStatus()).includes(hash);
  const waitOptions = { clock, timeoutMs: loadTimeoutMs, everyMs: 100, failing: () => undefined };
  await until(isLoaded, { ...waitOptions, what: 'NGINX to load its files' }).catch(
    (cause: unknown) => {
      throw new UserError(reloadFailure, { cause });
    },
  );
}

const reloadFailure =
  'it refuses its new configuration or certificate, and goes on with the former one until it is restarted; run "krillmanager logs nginx" to see why, and correct what it names';
