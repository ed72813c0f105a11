import { isDeepStrictEqual } from 'node:util';
import {
  type ClusterSettings,
  missingModules,
  notificationUri,
  originOptions,
  UserError,
} from '@krillmanager/core';
import { currentSettings } from '../configuration/current-settings.ts';
import type { Context } from '../run/context.ts';

/**
 * Reads the origins' notification as the mirror's krillsync will. A mirror goes on serving its old
 * content, so nothing else in `init` would show a wrong origin.
 * @throws UserError if no origin gives it. With unchanged settings this only warns: a mirror that is
 * cut off may need a repair.
 */
export async function tryOrigins({ machine, log }: Context, settings: ClusterSettings) {
  const { publication } = settings;
  if (publication === undefined) return;
  const { settings: appliedSettings } = await currentSettings(machine);
  const isUnchanged = (partOf: (settings: ClusterSettings) => unknown): boolean =>
    appliedSettings !== null && isDeepStrictEqual(partOf(appliedSettings), partOf(settings));
  // A mirror that serves this repository already is never refused for its modules: `status` names them.
  const hasNewUris = !isUnchanged(urisOf);
  const progressTimer = setTimeout(log, 2000, 'Waiting for an origin to answer …');
  const { error, reason, modules } = await machine
    .dryRunKrillsync([
      notificationUri(settings),
      ...originOptions(publication),
      `--ca-file=${publication.originAuthority}`,
      ...(hasNewUris ? ['--list-modules'] : []),
    ])
    .finally(() => clearTimeout(progressTimer));
  const moduleFault = missingModules(modules, settings);
  if (moduleFault)
    throw new UserError(moduleFault.what, { hint: `nothing was changed; ${moduleFault.todo}` });
  if (error === undefined) return;
  const what = `no origin gives the notification${hasNewUris ? ' and its snapshot' : ''}: ${error}`;
  if (isUnchanged(connectionOf)) return log(`! ${what}`);
  throw new UserError(what, { hint: `nothing was changed; ${remedies[reason ?? 'other']}` });
}

const urisOf = (settings: ClusterSettings) => [
  notificationUri(settings),
  settings.uris.rsyncModule,
];

const connectionOf = (settings: ClusterSettings) => [
  notificationUri(settings),
  settings.publication && originOptions(settings.publication),
  settings.originAuthorities,
];

const remedies = {
  'certificate-untrusted':
    "copy the certificate of the origin's TLS CA to this server, and name that file in publication.originAuthority",
  'certificate-name': 'correct domains.rrdp, or set publication.originName',
  'notification-invalid': "make domains.rrdp and uris.rrdpPath those in the origin's files",
  other: 'check publication.origin and uris.notification, and that this server reaches the origin',
};
