/**
 * Reloads NGINX, and verifies the reload. If NGINX rejects its new files, it keeps the old ones and
 * only logs that. So nginx.conf makes its status port return a hash of the files, which shows what
 * is loaded.
 */

import { type Clock, type Containers, UserError, until } from '@krillmanager/core';

/** Inserts the hash into the status port's response (templates/nginx.conf). */
export const withHash = (nginxConf: string, hash: string): string =>
  nginxConf.replace('return 200 "ok\\n"', `return 200 "ok ${hash}\\n"`);

interface ReloadPorts {
  readonly containers: Pick<Containers, 'signal'>;
  /** The answer on NGINX's status port. */
  readonly nginxStatus: () => Promise<string>;
  readonly clock: Clock;
}

/** If a port is in use, NGINX retries the bind for some seconds. */
const loadTimeoutMs = 10_000;

/** @throws UserError if NGINX does not return the new hash in time */
export async function reloadNginx(hash: string, ports: ReloadPorts): Promise<void> {
  const { containers, nginxStatus, clock } = ports;
  await containers.signal('nginx', 'SIGHUP');
  const isLoaded = async (): Promise<boolean> => (await nginxStatus()).includes(hash);
  const ignorePollError = () => undefined;
  const waitOptions = { clock, timeoutMs: loadTimeoutMs, everyMs: 100, failing: ignorePollError };
  await until(isLoaded, { ...waitOptions, what: 'NGINX to load its files' }).catch(
    (cause: unknown) => {
      throw new UserError(reloadFailure, { cause });
    },
  );
}

const reloadFailure =
  'it refuses its new configuration or certificate, and keeps the previous one until it is restarted; run "krillmanager logs nginx" to see why, and correct the error';
