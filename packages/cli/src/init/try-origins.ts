import { isDeepStrictEqual } from 'node:util';
import {
  type ClusterSettings,
  missingModules,
  notificationUri,
  originOptions,
  UserError,
} from '@krillmanager/core';
import { presentSettings } from '../configuration/present-settings.ts';
import type { Context } from '../run/context.ts';

/**
 * Reads the origins' notification as the mirror's krillsync will. A mirror goes on serving its old
 * content, so nothing else in `init` would show a wrong origin.
 * @throws UserError if no origin gives it. With the settings in use it only warns: a mirror that is
 * cut off may need a repair.
 */
export async function tryOrigins({ machine, say }: Context, settings: ClusterSettings) {
  const { publication } = settings;
  if (publication === undefined) return;
  const { settings: present } = await presentSettings(machine);
  // A mirror that serves this repository already is never refused for its modules: `status` names them.
  const isNew = present === null || !isDeepStrictEqual(urisOf(present), urisOf(settings));
  const slow = setTimeout(say, 2000, 'Waiting for an origin to answer …');
  const {
    error: problem,
    reason,
    modules,
  } = await machine
    .dryRunKrillsync([
      notificationUri(settings),
      ...originOptions(publication),
      `--ca-file=${publication.originAuthority}`,
      ...(isNew ? ['--list-modules'] : []),
    ])
    .finally(() => clearTimeout(slow));
  const missing = missingModules(modules, settings);
  if (missing) throw new UserError(missing.what, { hint: `nothing was changed; ${missing.todo}` });
  if (problem === undefined) return;
  const what = `no origin gives the notification${isNew ? ' and its snapshot' : ''}: ${problem}`;
  if (present !== null && isDeepStrictEqual(wayOf(present), wayOf(settings))) {
    return say(`! ${what}`);
  }
  throw new UserError(what, { hint: `nothing was changed; ${remedies[reason ?? 'other']}` });
}

const urisOf = (settings: ClusterSettings) => [
  notificationUri(settings),
  settings.uris.rsyncModule,
];

const wayOf = (settings: ClusterSettings) => [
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
