import type { Ip } from '../base/ip.ts';
import { field, recordOf, schemaOf } from '../base/record-schema.ts';
import type { ClusterSettings, ServiceSettings } from '../config/settings.ts';
import type { ServingSpec } from '../services/serving-spec.ts';
import type { AuditRecord } from '../status/audit.ts';
import type { ReleaseChange, ReleaseOrder } from '../status/release-change.ts';
import type { KeyOffer, StorageTrust } from '../status/storage-trust.ts';
import type { AcmeState } from './acme-state.ts';

const { text, textOrNull, texts, number, flag, object, list, map, record } = field;

const services = () => ({
  domains: object({ krill: text, rrdp: text, rsync: text }),
  krill: object({ mode: text }),
  tls: object({ mode: text }),
});

/** As any release stores them. `openSettings` gives each other key its default. */
export const settingsSchema = recordOf<object>(() => ({
  ...services(),
  release: text,
  nodes: texts,
  drained: texts.optional(),
}));

export const replacedSettingsSchema = schemaOf<readonly object[]>(() => list(services()));

export const addressesSchema = schemaOf<readonly Ip[]>(() => texts);

export const textsSchema = schemaOf<readonly string[]>(() => texts);

export const memberSchema = recordOf<MemberRecord>(() => ({ ip: text, swarmNodeId: text }));

export const joinSchema = recordOf<JoinMaterial>(() => ({
  managers: texts,
  nodes: texts,
  token: text,
  seals: map(text).optional(),
}));

export const trustSchema = recordOf<StorageTrust>(() => ({
  serial: number,
  tls: flag,
  certificates: map(texts),
  renewal: text.optional(),
}));

export const keyOfferSchema = recordOf<KeyOffer>(() => ({ renewal: text, certificate: text }));

export const servingSchema = recordOf<WantedServing>(() => ({
  hash: text,
  release: text.optional(),
  spec: object({
    files: list({ path: text, content: text }),
    follows: list({ from: text, to: text, mode: number }),
    containers: list({ name: text, image: text }),
  }),
}));

export const acmeAccountSchema = recordOf<AcmeAccount>(() => ({
  key: text,
  authority: text.nullish(),
  eabKey: text.nullish(),
}));

export const acmeStateSchema = recordOf<AcmeState>(() => ({
  order: object({ url: text, directory: text, names: text }).optional(),
  issued: object({
    directory: text,
    id: textOrNull,
    renewAtMs: number,
    askAgainMs: number,
  }).optional(),
  failure: object({ because: text, times: number, againMs: number }).optional(),
}));

export const krillStateSchema = recordOf<{ readonly state: KrillState; readonly mode?: string }>(
  () => ({ state: text }),
);

export const formerKrillSchema = recordOf<FormerKrill>(() => ({
  settings: object({ krill: object() }),
  secrets: textOrNull,
}));

export const formerSecretsSchema = schemaOf<Readonly<Record<string, string | null>>>(() =>
  map(textOrNull),
);

export const trialSchema = recordOf<KrillTrial>(() => ({
  settings: record(settingsSchema),
  secrets: textOrNull,
  isFirst: flag,
}));

export const restoreSchema = recordOf<RestoreRecord>(() => ({
  id: text,
  done: text,
  stagedAtMs: number,
  before: textOrNull,
}));

const order = { id: text, from: text, to: text, sha256: textOrNull };

export const releaseOrderSchema = recordOf<ReleaseOrder>(() => order);

export const releaseChangeSchema = recordOf<ReleaseChange>(() => ({ ...order, state: text }));

export const auditSchema = recordOf<AuditRecord>(() => ({
  summary: object({ at: text, configured: number, valid: number }).nullable(),
  faults: list({ code: text, what: text, todo: text }),
  unchecked: textOrNull,
  failure: object({ sinceMs: number, why: text }).nullable(),
  triedAtMs: number,
  cpuMs: number,
  state: text,
  keys: text,
  keysSinceMs: number,
}));

/** A node's own record on the volume. It proves that this Swarm node is that server. */
export interface MemberRecord {
  readonly ip: Ip;
  readonly swarmNodeId: string;
}

/** A serving stack with the hash that its author computed. */
export interface WantedServing {
  readonly hash: string;
  readonly spec: ServingSpec;
  /** The author's release, whose programs the containers run. Since 1.5.0. */
  readonly release?: string;
}

/** What a slave needs to join. It exists only while a node is expected to join. */
export interface JoinMaterial {
  readonly managers: readonly Ip[];
  /** Every node of the cluster. A slave finds its own address in this list. */
  readonly nodes: readonly Ip[];
  readonly token: string;
  /** For each address, the proof that this master knows the server's join secret. */
  readonly seals?: Readonly<Record<Ip, string>>;
}

export type KrillState = 'absent' | 'initialising' | 'initialised';

/** The settings with which Krill last worked, while it has not started with newer ones. A secret. */
export interface FormerKrill {
  readonly settings: Pick<ServiceSettings, 'krill' | 'proxy' | 'limits'>;
  readonly secrets: string | null;
}

/** What an agent starts a second Krill with, on empty data. A secret. */
export interface KrillTrial {
  readonly settings: ClusterSettings;
  readonly secrets: string | null;
  /** The first node may make a key in an HSM. The others have to find that key. */
  readonly isFirst: boolean;
}

/** How far a run of `restore` came. */
export interface RestoreRecord {
  readonly id: string;
  readonly done:
    | 'data.stage'
    | 'data.replace'
    | 'configuration.save'
    | 'session.await'
    | 'parents.rejoin'
    | 'data.return';
  /** When the copy began, milliseconds since the epoch. */
  readonly stagedAtMs: number;
  /** Where the replaced data is on the volume; null if there is none. */
  readonly before: string | null;
}

/** Files that `tls` names in mode `acme`; null without them. */
export interface AcmeFiles {
  /** PEM of the authority that signed the directory's own certificate. */
  readonly authority: string | null;
  /** The HMAC key of an external account binding, in base64url. */
  readonly eabKey: string | null;
}

/** The account at a public certificate authority. It is a secret. */
export interface AcmeAccount extends AcmeFiles {
  /** PEM. */
  readonly key: string;
}
