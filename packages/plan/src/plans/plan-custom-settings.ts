/**
 * Plans the steps for custom settings: lines that the operator adds to the configuration of NGINX,
 * rsyncd or Krill, and Krill's secrets file.
 *
 * Only those programs can validate them. So a trial runs the program with the new settings in a throw-away container,
 * before the running service gets them. `contents` has what is stored on the shared volume now.
 */

import {
  canonicalJson,
  comparesWithBgp,
  contentHash,
  type Ip,
  ownKrillSettings,
  servingHash,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed, VolumeContents } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';

/** Tries the custom lines of NGINX and rsyncd, if the specification of these services changes. */
export function planServingTrial({ contents }: Observed, desired: Desired): readonly Step[] {
  const { settings, serving, self } = desired;
  const { http, server } = settings.nginx;
  if (contents?.wanted.get(self) === servingHash(serving)) return [];
  const steps: Step[] = [];
  if (http || server) steps.push({ kind: 'serving.try', service: 'nginx' });
  if (settings.rsync.extra) steps.push({ kind: 'serving.try', service: 'rsyncd' });
  return steps;
}

function haveSecretsChanged(
  contents: VolumeContents | null,
  { settings, krillSecrets }: Desired,
): boolean {
  const storedSecrets = contents?.krillSecrets ?? null;
  // Without a configured secrets file, the stored secrets have to go.
  if (settings.krill.secretsFile === undefined) return storedSecrets !== null;
  // This command has not read the file, so the stored secrets stay.
  if (krillSecrets === undefined) return false;
  return krillSecrets.reveal() !== storedSecrets?.reveal();
}

/** Updates Krill's secrets on the volume. The step must come after Krill's directories exist. */
export const planKrillSecrets = ({ contents }: Observed, desired: Desired): readonly Step[] =>
  haveSecretsChanged(contents, desired) ? [{ kind: 'krill.secrets' }] : [];

/**
 * Plans the trials of Krill's custom settings. A member that is down gets its trial in a later `init`.
 * @returns `onMembers`, to run before the settings are stored, and `onNewNodes`, to run after these have joined
 */
export function planKrillTrials({ contents, status }: Observed, desired: Desired) {
  const { settings, nodes, self } = desired;
  const customSettings = ownKrillSettings(settings);
  if (customSettings === null) return { onMembers: [], onNewNodes: [] };
  const hash = contentHash(customSettings);
  const isChanged =
    haveSecretsChanged(contents, desired) ||
    canonicalJson(customSettings) !==
      canonicalJson(contents?.settings && ownKrillSettings(contents.settings));
  const isMember = (ip: Ip): boolean => contents?.members.has(ip) === true;
  const untriedNodes = nodes.filter((ip) => isChanged || contents?.tried.get(ip) !== hash);
  // Settings that refer to local files, such as an HSM's library, need a trial on every node. For
  // other settings, one successful trial on any node is enough.
  const usesLocalFiles = (customSettings.files ?? []).length > 0;
  const hasPassedSomewhere = untriedNodes.length < nodes.length;
  if (hasPassedSomewhere && !usesLocalFiles) return { onMembers: [], onNewNodes: [] };
  const trialNodes = usesLocalFiles ? untriedNodes : [self];
  const isUp = (ip: Ip): boolean => ip === self || status.has(ip);
  const planTrial = (targets: readonly Ip[]): readonly Step[] =>
    // This server is first: it may create a key in an HSM, which the other nodes then have to find.
    targets.length === 0
      ? []
      : [{ kind: 'krill.try', nodes: [...new Set([self, ...targets])], hash }];
  return {
    onMembers: planTrial(trialNodes.filter((ip) => isMember(ip) && isUp(ip))),
    onNewNodes: planTrial(trialNodes.filter((ip) => !isMember(ip))),
  };
}

/**
 * Saves the settings of a running Krill before they change, as a fallback if it does not start with the new ones. An
 * existing fallback is not overwritten, because it has the last settings that worked.
 */
export function planKrillFallback(
  { contents, services }: Observed,
  desired: Desired,
): readonly Step[] {
  const { settings: storedSettings, hasFormerKrill: hasFallback, krill } = contents ?? {};
  const isKrillRunning = services.some(({ name, running }) => name === 'krill' && running === 1);
  const isKrillWorking = isKrillRunning && krill?.state === 'initialised';
  if (!storedSettings || hasFallback || !isKrillWorking) return [];
  // `comparesWithBgp` is the setting that makes Krill compare its ROAs with BGP announcements.
  const [oldValues, newValues] = [storedSettings, desired.settings].map((settings) =>
    canonicalJson([
      ownKrillSettings(settings),
      comparesWithBgp(settings),
      settings.proxy,
      settings.defaultsVersion ?? 1,
    ]),
  );
  const isChanged = oldValues !== newValues || haveSecretsChanged(contents, desired);
  return isChanged ? [{ kind: 'krill.keepFormer' }] : [];
}
