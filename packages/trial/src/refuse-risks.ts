import {
  describeRisk,
  exitCodes,
  NodeErrors,
  printable,
  type Secret,
  type ServiceSettings,
  UserError,
  type VolumeFiles,
} from '@krillmanager/core';
import { appliedSecrets, knownUsers, settingsRisks } from './settings-risks.ts';

interface DesiredSettings {
  readonly settings: ServiceSettings;
  /** Absent if the copy on the volume stays. */
  readonly krillSecrets?: Secret | undefined;
}

/**
 * A risk is a setting for logins or NGINX that would not work as it is written. Only new risks are refused:
 * one that is applied already must not stop a repair or another change.
 * @returns the other risks, as warnings
 * @throws NodeErrors (usage)
 */
export async function refuseNewRisks(
  { settings, krillSecrets }: DesiredSettings,
  current: ServiceSettings | null,
  files: Pick<VolumeFiles, 'read'>,
): Promise<readonly string[]> {
  const secrets = krillSecrets?.reveal() ?? (await appliedSecrets(settings, files));
  const users = current ? await knownUsers(files) : {};
  const risks = settingsRisks(settings, secrets, users);
  if (risks.length === 0) return [];
  // Without the volume, the secrets count as unchanged: `init` may be about to repair its mount.
  const applied = current
    ? settingsRisks(current, (await appliedSecrets(current, files)) ?? secrets, users)
    : [];
  const appliedRisks = new Set(applied.map(({ what }) => what));
  const newRisks = risks.filter(({ what, isWarning }) => !isWarning && !appliedRisks.has(what));
  if (newRisks.length === 0) return risks.map((risk) => printable(describeRisk(risk)));
  throw new NodeErrors(
    'these settings would not work as they are written; nothing was changed',
    // The remedy is part of the message, because the wizard shows no hints.
    newRisks.map(
      (risk) => new UserError(printable(describeRisk(risk)), { exitCode: exitCodes.usage }),
    ),
  );
}
