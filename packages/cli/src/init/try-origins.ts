import { isDeepStrictEqual } from 'node:util';
import { ourselves } from '@krillmanager/agent';
import {
  type ClusterSettings,
  messageOf,
  minuteMs,
  notificationUri,
  originOptions,
  UserError,
} from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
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
  const slow = setTimeout(say, 2000, 'Waiting for an origin to answer …');
  const problem = await problemOf([
    notificationUri(settings),
    ...originOptions(publication),
    `--ca-file=${publication.originAuthority}`,
  ]).finally(() => clearTimeout(slow));
  if (problem === null) return;
  const what = `no origin gives the notification: ${problem}`;
  const { settings: present } = await presentSettings(machine);
  if (present !== null && isDeepStrictEqual(wayOf(present), wayOf(settings))) {
    return say(`! ${what}`);
  }
  throw new UserError(what, { hint: `nothing was changed; ${cureOf(problem)}` });
}

const wayOf = (settings: ClusterSettings) => [
  notificationUri(settings),
  settings.publication && originOptions(settings.publication),
  settings.originAuthorities,
];

async function problemOf(words: readonly string[]): Promise<string | null> {
  // Without a state, the answer depends on the origins alone. A dry run makes no directory.
  const argv = ourselves('krillsync', ...words, '--dry-run', '--quiet', '--state-dir=/nonexistent');
  // The container has no proxy variables either.
  const options = { accept: [1], isolated: true, deadlineMs: 2 * minuteMs };
  return runCommand(argv, options).then(
    ({ exitCode, stderr }) => (exitCode === 0 ? null : stderr.trim().replace(/^.*?error: /s, '')),
    messageOf,
  );
}

function cureOf(problem: string): string {
  if (problem.includes('trusted authority')) {
    return "copy the origin's authority to this server, and name that file in publication.originAuthority";
  }
  if (problem.includes('altnames')) return 'correct domains.rrdp, or set publication.originName';
  return problem.includes("the source's notification")
    ? "make domains.rrdp and uris.rrdpPath those in the origin's files"
    : 'check publication.origin, and that this server reaches it';
}
