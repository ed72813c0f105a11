import {
  onVolume,
  type RecordFiles,
  readRecord,
  type ServiceSettings,
  type StoredUsers,
  storedUsersSchema,
} from '@krillmanager/core';
import {
  type KrillKeys,
  parseKrillSecrets,
  withSecrets,
} from '@krillmanager/krill-data/krill-secrets';
import { stringify } from 'smol-toml';

/** The keys of krill.conf that the operator sets. @param secrets the text of `krill.secretsFile` */
export const operatorKeys = ({ krill }: Pick<ServiceSettings, 'krill'>, secrets: string) =>
  withSecrets(krill.settings ?? {}, parseKrillSecrets(secrets));

/** @throws DamagedRecordError */
export const readStoredUsers = async (files: RecordFiles): Promise<StoredUsers> =>
  (await readRecord(files, onVolume.krillUsers, storedUsersSchema))?.users ?? {};

/** The part of krill.conf about users, for a trial. */
export const usersAsToml = ({ auth_type, auth_users, auth_roles }: KrillKeys): string =>
  stringify({ auth_type, auth_users, auth_roles });
