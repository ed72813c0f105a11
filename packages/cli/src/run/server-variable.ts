import { type ClusterSettings, krillPortOf, usageError } from '@krillmanager/core';
import type { Context } from './context.ts';

/**
 * Root on a node gets this cluster's Krill, whatever KRILL_CLI_SERVER says. So a change that may be meant for another
 * server is refused, and a command that only reads says whose answer it prints.
 * @throws UserError (usage)
 */
export function checkServerVariable(
  { machine, log }: Pick<Context, 'machine' | 'log'>,
  settings: ClusterSettings,
  isChange: boolean,
): void {
  const variable = machine.environment['KRILL_CLI_SERVER'];
  if (!variable || isOwnKrill(URL.parse(variable), settings)) return;
  const conflict = `KRILL_CLI_SERVER names another server than ${settings.domains.krill}, but root on a node uses this cluster's Krill`;
  if (isChange) {
    throw usageError(
      conflict,
      'nothing was changed; for this cluster, run "unset KRILL_CLI_SERVER". For the other one, "roas" and "aspas" take --server',
    );
  }
  log(`! ${conflict}`);
}

function isOwnKrill(url: URL | null, settings: ClusterSettings): boolean {
  const ownHosts = [settings.domains.krill, ...settings.nodes, 'localhost', '127.0.0.1', '::1'];
  const ownPorts = ['', String(krillPortOf(settings))];
  return (
    url !== null &&
    ownHosts.includes(url.hostname.replaceAll(/[[\]]/g, '')) &&
    ownPorts.includes(url.port)
  );
}
