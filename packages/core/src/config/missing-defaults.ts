import {
  appliesTo,
  type ChangedDefault,
  changedDefaults,
  type VolumeProperties,
} from './changed-defaults.ts';
import type { ClusterSettings } from './settings.ts';

/**
 * What a new cluster has and this one lacks, each with the way to switch it on. A row whose key is
 * set is left out, because the operator has decided.
 * @param volume null if glusterd does not answer
 */
export function describeMissingDefaults(
  settings: ClusterSettings,
  volume: VolumeProperties | null,
): readonly string[] {
  return Object.values<ChangedDefault>(changedDefaults)
    .filter((row) => appliesTo(row, settings) && !row.keys.some((key) => isSet(settings, key)))
    .flatMap(({ since, keys, value, effect, isMissingFrom }) => {
      if (isMissingFrom && volume === null) return `${effect}: unknown, glusterd does not answer`;
      const isMissing =
        isMissingFrom && volume ? isMissingFrom(volume) : (settings.defaultsVersion ?? 1) < since;
      const remedy =
        keys.length > 0 ? `set ${keys.join(' and ')} to ${value}` : 'only in a new cluster';
      return isMissing ? `${effect}: ${remedy}` : [];
    });
}

const isSet = (settings: ClusterSettings, key: string): boolean =>
  key.split('.').reduce<unknown>((section, name) => Object(section)[name], settings) !== undefined;
