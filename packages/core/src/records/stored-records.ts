import type { Ip } from '../base/ip.ts';
import { field, recordOf, schemaOf } from '../base/record-schema.ts';
import type {
  AcmeAccount,
  ClusterRecord,
  FormerKrill,
  JoinMaterial,
  KrillState,
  KrillTrial,
  MemberRecord,
  RestoreRecord,
  WantedServing,
} from '../model/cluster.ts';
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

export const clusterSchema = recordOf<ClusterRecord>(() => ({ id: text, epoch: number }));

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
