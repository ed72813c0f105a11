import {
  type ClusterSettings,
  count,
  messageOf,
  removesRefusedObjects,
  repositoryUris,
  UserError,
  withTodaysDefaults,
} from '@krillmanager/core';
import { printable } from '@krillmanager/core/decode-text';
import { uriMaxLength } from '@krillmanager/core/validator-limits';
import type { Context } from '../run/context.ts';

/** The published URIs beyond today's limit. @throws UserError if they are not known */
export async function findOverlongUris({ machine, log }: Context): Promise<readonly string[]> {
  log("Checking the URIs in Krill's repository …");
  const uris = await machine.krillData.publishedObjects().catch((cause: unknown) => {
    throw new UserError(
      `Krill's repository cannot be read, so it is unknown which objects the limit for URIs would remove: ${messageOf(cause)}`,
      {
        hint: 'nothing was changed; see "krillmanager status", then run this command again',
        cause,
      },
    );
  });
  return [...uris].filter(({ length }) => length > uriMaxLength).toSorted();
}

/** The part of a URI that is shown, beyond its publisher's directory. */
const shownLength = 40;

/** One line for each publisher's directory, so that one with many objects hides no other. */
export function overlongUriLines(
  uris: readonly string[],
  settings: ClusterSettings,
): readonly string[] {
  if (uris.length === 0) return [];
  const base = repositoryUris(settings).rsync;
  const byDirectory = Map.groupBy(uris, (uri) =>
    uri.slice(0, uri.indexOf('/', base.length) + 1 || base.length),
  );
  return [
    '',
    `These objects have a URI of more than ${uriMaxLength} characters:`,
    ...[...byDirectory].map(([directory, [first = '', ...others]]) =>
      printable(
        `  ${count(others.length + 1, 'object')} in ${directory}, such as ${first.slice(directory.length, directory.length + shownLength)}…`,
      ),
    ),
    removesRefusedObjects(withTodaysDefaults(settings))
      ? "The cluster will remove them, unless they belong to a CA of this Krill. That can invalidate their publisher's ROAs, so let it shorten them first."
      : 'They stay, because krill.removeRefusedObjects is false. "krillmanager status" will report them as a fault.',
  ];
}
