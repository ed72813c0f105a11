import {
  type Domains,
  type KrillState,
  type ServiceSettings,
  type UserError,
  usageError,
} from '@krillmanager/core';

export interface CurrentKrill {
  readonly settings: ServiceSettings | null;
  readonly krill: { readonly state: KrillState };
}

/**
 * Krill's mode, domain names and URIs are fixed once its initialisation has begun. Returns an error
 * for each of them that the configuration would change.
 */
export function checkPermanent(
  { settings: current, krill }: CurrentKrill,
  wanted: Pick<ServiceSettings, 'krill' | 'domains' | 'uris'>,
): readonly UserError[] {
  if (current === null || krill.state === 'absent') return [];
  const [currentMode, wantedMode] = [current.krill.mode, wanted.krill.mode];
  const modeErrors =
    currentMode === wantedMode ? [] : [cannotChangeError('krill.mode', currentMode, wantedMode)];
  // With a third party's repository, only NGINX uses the names.
  if (currentMode === 'third-party') return modeErrors;
  const uriErrors = (['rrdpPath', 'rrdpPort', 'rsyncModule'] as const)
    .filter((key) => current.uris[key] !== wanted.uris[key])
    .map((key) => cannotChangeError(`uris.${key}`, current.uris[key], wanted.uris[key]));
  return [...modeErrors, ...checkDomains(current.domains, wanted.domains), ...uriErrors];
}

/**
 * Every RPKI certificate contains the names for RRDP and rsync. Krill's own CAs use `domains.krill` to recognise that
 * their publication server is in the same process. With another name, they could not reach it.
 */
function checkDomains(current: Domains, wanted: Domains): readonly UserError[] {
  return (['krill', 'rrdp', 'rsync'] as const)
    .filter((name) => current[name] !== wanted[name])
    .map((name) => cannotChangeError(`domains.${name}`, current[name], wanted[name]));
}

type SettingValue = string | number | undefined;

const cannotChangeError = (key: string, current: SettingValue, wanted: SettingValue): UserError =>
  usageError(
    `${key} cannot change from "${current ?? 'none'}" to "${wanted ?? 'none'}" after Krill was initialised`,
    `${current === undefined ? `remove ${key}` : `set ${key} back to ${current}`}, or form another cluster`,
  );
