/**
 * Plans the steps for custom settings: lines that the operator adds to the configuration of NGINX,
 * rsyncd or Krill, and Krill's secrets file.
 *
 * Only those programs can validate them. So a trial runs the program with the new settings in a
 * throw-away container, before the running service gets them. `contents` has what is stored on the
 * shared volume now.
 */

import { comparesWithBgp } from '../config/changed-defaults.ts';
import type { Desired, Observed, VolumeContents } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import { canonicalJson, contentHash } from '../services/container-spec.ts';
import { ownKrillSettings } from '../services/krill-settings.ts';
import { servingHash } from '../services/serving-spec.ts';
import type { Step } from './step.ts';

/** Tries the custom lines of NGINX and rsyncd, if the specification of these services changes. */
export function planServingTrial({ contents }: Observed, desired: Desired): readonly Step[] {
  const { settings, serving, self } = desired;
  const { http, server } = settings.nginx;
  const isSpecChanged = contents?.wanted.get(self) !== servingHash(serving);
  return [
    ...((http || server) && isSpecChanged
      ? [{ kind: 'serving.try', service: 'nginx' } as const]
      : []),
    ...(settings.rsync.extra && isSpecChanged
      ? [{ kind: 'serving.try', service: 'rsyncd' } as const]
      : []),
  ];
}

/** If a secrets file is configured but this command has not read it, the stored secrets stay. */
const haveSecretsChanged = (
  contents: VolumeContents | null,
  { settings, krillSecrets }: Desired,
) =>
  settings.krill.secretsFile === undefined
    ? contents?.krillSecrets != null
    : krillSecrets !== undefined && krillSecrets.reveal() !== contents?.krillSecrets?.reveal();

/** Updates Krill's secrets on the volume. The step must come after Krill's directories exist. */
export const planKrillSecrets = ({ contents }: Observed, desired: Desired): readonly Step[] =>
  haveSecretsChanged(contents, desired) ? [{ kind: 'krill.secrets' }] : [];

/**
 * Plans the trials of Krill's custom settings. A member that is down gets its trial in a later
 * `init`.
 * @returns `early`, the trial on current members, which runs before the settings are stored; and
 * `late`, the trial on new nodes, which runs after they have joined
 */
export function planKrillTrials({ contents, status }: Observed, desired: Desired) {
  const { settings, nodes, self } = desired;
  const customSettings = ownKrillSettings(settings);
  if (customSettings === null) return { early: [], late: [] };
  const hash = contentHash(customSettings);
  const isChanged =
    haveSecretsChanged(contents, desired) ||
    canonicalJson(customSettings) !==
      canonicalJson(contents?.settings && ownKrillSettings(contents.settings));
  const isMember = (ip: Ip): boolean => contents?.members.has(ip) === true;
  const untriedNodes = nodes.filter((ip) => isChanged || contents?.tried.get(ip) !== hash);
  // Settings that refer to local files, such as an HSM's library, need a trial on every node. For
  // other settings, one successful trial on any node is enough.
  const singleTrial = untriedNodes.length === nodes.length ? [self] : [];
  const trialNodes = (customSettings.files ?? []).length > 0 ? untriedNodes : singleTrial;
  const planTrial = (targets: readonly Ip[]): readonly Step[] =>
    // This server is first: it may create a key in an HSM, which the other nodes then have to find.
    targets.length === 0
      ? []
      : [{ kind: 'krill.try', nodes: [...new Set([self, ...targets])], hash }];
  return {
    early: planTrial(trialNodes.filter((ip) => isMember(ip) && (ip === self || status.has(ip)))),
    late: planTrial(trialNodes.filter((ip) => !isMember(ip))),
  };
}

/**
 * Saves the settings of a running Krill before they change, as a fallback if it does not start with
 * the new ones. An existing fallback is not overwritten, because it has the last settings that
 * worked.
 */
export function planKrillFallback(
  { contents, services }: Observed,
  desired: Desired,
): readonly Step[] {
  const { settings: storedSettings, hasFormerKrill: hasFallback, krill } = contents ?? {};
  const isKrillRunning = services.some(({ name, running }) => name === 'krill' && running === 1);
  if (!storedSettings || hasFallback || krill?.state !== 'initialised' || !isKrillRunning)
    return [];
  const [oldValues, newValues] = [storedSettings, desired.settings].map((settings) =>
    canonicalJson([ownKrillSettings(settings), comparesWithBgp(settings), settings.proxy]),
  );
  const isChanged = oldValues !== newValues || haveSecretsChanged(contents, desired);
  return isChanged ? [{ kind: 'krill.keepFormer' }] : [];
}
