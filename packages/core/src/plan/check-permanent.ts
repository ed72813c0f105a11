import type { KrillState, ServiceSettings } from '../model/cluster.ts';
import type { Domains } from '../model/node-status.ts';
import { type UserError, usageError } from '../model/user-error.ts';

export interface Present {
  readonly settings: ServiceSettings | null;
  readonly krill: { readonly state: KrillState };
}

/** Permanent settings of the first initialisation of Krill that the configuration now changes. */
export function checkPermanent(
  { settings: present, krill }: Present,
  wanted: Pick<ServiceSettings, 'krill' | 'domains' | 'uris'>,
): readonly UserError[] {
  if (present === null || krill.state === 'absent') return [];
  const [is, other] = [present.krill.mode, wanted.krill.mode];
  const mode = is === other ? [] : [permanent('krill.mode', is, other)];
  // With a third party's repository, only NGINX uses the names.
  if (is === 'third-party') return mode;
  const uris = (['rrdpPath', 'rrdpPort', 'rsyncModule'] as const)
    .filter((key) => present.uris[key] !== wanted.uris[key])
    .map((key) => permanent(`uris.${key}`, present.uris[key], wanted.uris[key]));
  return [...mode, ...checkNames(present.domains, wanted.domains), ...uris];
}

/**
 * Every certificate contains the names for RRDP and rsync. By the third name, Krill's own CAs
 * recognise that their publication server is in the same process. With another name they could not
 * reach it.
 */
function checkNames(present: Domains, wanted: Domains): readonly UserError[] {
  return (['krill', 'rrdp', 'rsync'] as const)
    .filter((name) => present[name] !== wanted[name])
    .map((name) => permanent(`domains.${name}`, present[name], wanted[name]));
}

type Value = string | number | undefined;

const permanent = (key: string, is: Value, wanted: Value): UserError =>
  usageError(
    `${key} cannot change from "${is ?? 'none'}" to "${wanted ?? 'none'}" after Krill was initialised`,
    `${is === undefined ? `remove ${key}` : `set ${key} back to ${is}`}, or form another cluster`,
  );
