import {
  field,
  type RecordOf,
  type RecordSchema,
  recordOf,
  schemaOf,
} from '../base/record-schema.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { servingSpecSchema } from '../services/serving-spec.ts';

/** The schemas of the JSON files that commands and agents exchange over the shared volume. */

const services = () => ({
  domains: field.object({ krill: field.text, rrdp: field.text, rsync: field.text }),
  krill: field.object({ mode: field.text }),
  tls: field.object({ mode: field.text }),
});

/** The cluster's settings, with only the keys that every release stores. `openSettings` adds the other defaults. */
export const settingsSchema: RecordSchema<object> = recordOf(() => ({
  ...services(),
  release: field.text,
  nodes: field.texts,
  drained: field.texts.optional(),
}));

export const replacedSettingsSchema: RecordSchema<readonly object[]> = schemaOf(() =>
  field.list(services()),
);

export const addressesSchema = schemaOf(() => field.ips);

export const textsSchema = schemaOf(() => field.texts);

export const formerSecretsSchema = schemaOf(() => field.map(field.textOrNull));

/** A node's own record on the volume. It proves that this Swarm node is that server. */
export type MemberRecord = RecordOf<typeof memberSchema>;
export const memberSchema = recordOf(() => ({ ip: field.ip, swarmNodeId: field.text }));

/** The NGINX, rsyncd and krillsync containers that a command has assigned to a node, and the hash of that `spec`. */
export type WantedServing = RecordOf<typeof servingSchema>;
export const servingSchema = recordOf(() => ({
  hash: field.text,
  spec: field.record(servingSpecSchema),
  /** The release of that command, whose programs the containers run. Since 1.5.0. */
  release: field.text.optional(),
}));

/** What a slave needs to join. It exists only while a node is expected to join. */
export type JoinMaterial = RecordOf<typeof joinSchema>;
export const joinSchema = recordOf(() => ({
  managers: field.ips,
  /** Every node of the cluster. A slave finds its own address in this list. */
  nodes: field.ips,
  token: field.text,
  /** For each address, the proof that this master knows the server's join secret. */
  seals: field.map(field.text).optional(),
}));

export type KrillState = 'absent' | 'initialising' | 'initialised';

export const krillStateSchema = recordOf(() => ({
  state: field.word<KrillState>(),
  mode: field.text.optional(),
}));

/** The settings with which Krill last worked, while it has not started with newer ones. A secret. */
export const formerKrillSchema = recordOf(() => ({
  /** Some sections of the settings. `openSettings` completes them. */
  settings: field.object({ krill: field.object({ mode: field.text }) }),
  secrets: field.textOrNull,
}));

/** The settings that an agent tests in a temporary Krill with empty data. A secret. */
export type KrillTrial = RecordOf<typeof trialSchema> & { readonly settings: ClusterSettings };
export const trialSchema = recordOf(() => ({
  settings: field.record(settingsSchema),
  secrets: field.textOrNull,
  /** The first node may make a key in an HSM. The others have to find that key. */
  isFirst: field.flag,
}));

/** How far a run of `restore` came. */
export type RestoreRecord = RecordOf<typeof restoreSchema>;
export const restoreSchema = recordOf(() => ({
  id: field.text,
  done: field.word<
    | 'data.stage'
    | 'data.replace'
    | 'configuration.save'
    | 'session.await'
    | 'parents.rejoin'
    | 'data.return'
  >(),
  /** When the copy began, milliseconds since the epoch. */
  stagedAtMs: field.number,
  /** Where the replaced data is on the volume; null if there is none. */
  before: field.textOrNull,
}));
