import {
  type ClusterSettings,
  type KrillTrial,
  keptSigners,
  type Release,
  tmpfs,
} from '@krillmanager/core';
import { type KrillKeys, parseKrillSecrets } from '@krillmanager/krill-data/krill-secrets';
import { stringify } from 'smol-toml';
import { runTrial, type TrialPorts } from './run-trial.ts';
import { trialSpec } from './trial-route.ts';

const withoutSigners = ({
  signers: _s,
  default_signer: _d,
  one_off_signer: _o,
  ...keys
}: KrillKeys) => keys;

/**
 * A trial that changes nothing and needs no cluster. It leaves the signers out, because Krill would
 * make a key in an HSM.
 * @returns why Krill refuses the settings, without secrets; null if it starts
 */
export function tryKrillOffline(
  settings: ClusterSettings,
  secrets: string,
  release: Release,
  ports: TrialPorts,
): Promise<string | null> {
  const { files: _f, environment: _e, ...krill } = settings.krill;
  const trial: KrillTrial = {
    settings: { ...settings, krill: { ...krill, settings: withoutSigners(krill.settings ?? {}) } },
    secrets: stringify(withoutSigners(parseKrillSecrets(secrets))),
    isFirst: true,
  };
  const spec = trialSpec(release, trial, tmpfs(keptSigners));
  return runTrial({ ...spec, isOffline: true }, JSON.stringify(trial), ports);
}
