import {
  type ClusterRecord,
  field,
  type HostFiles,
  type Ip,
  type JoinMaterial,
  parseOrNull,
  parseRecord,
  paths,
  recordOf,
  rootOnly,
  type SealText,
  Secret,
} from '@krillmanager/core';
import { sealedText } from '@krillmanager/plan';

/** Which master may add this server to a cluster. `init --slave=1` writes these terms. */
export interface EnrolmentTerms {
  readonly master: Ip | null;
  /** Null: no master may. */
  readonly secret: Secret | null;
  /** The secret was printed, and may be in a log. So it is deleted once this server is a member. */
  readonly isGenerated?: boolean;
}

const file = `${paths.told}/recruit.json`;
const termsSchema = recordOf(() => ({
  master: field.ip.nullable(),
  secret: field.textOrNull,
  isGenerated: field.flag.optional().catch(true),
}));

type Files = Pick<HostFiles, 'read' | 'write'>;

/** Null if no master may add this server. */
export async function readTerms(files: Pick<Files, 'read'>): Promise<EnrolmentTerms | null> {
  const hint = 'move it away. On a server that waits for a master, run "init --slave=1" again';
  const terms = parseRecord(await files.read(file), termsSchema, file, hint);
  return terms && { ...terms, secret: terms.secret === null ? null : new Secret(terms.secret) };
}

/** For redaction, so it also reads terms that are otherwise invalid. */
export const readSecretOfTerms = async (files: Pick<Files, 'read'>): Promise<string | null> =>
  parseOrNull(
    await files.read(file),
    recordOf(() => ({ secret: field.text })),
  )?.secret ?? null;

/** Readable to root only, and only on this disk, never on the volume. */
export const writeTerms = (files: Files, terms: EnrolmentTerms): Promise<void> =>
  files.write(file, JSON.stringify({ ...terms, secret: terms.secret?.reveal() ?? null }), rootOnly);

export const forgetTerms = (files: Pick<HostFiles, 'remove'>): Promise<void> => files.remove(file);

export async function expireGeneratedSecret(files: Files): Promise<void> {
  const terms = await readTerms(files);
  if (terms?.isGenerated) await writeTerms(files, { master: terms.master, secret: null });
}

/** Whether the cluster's offer to join was sealed with this server's join secret. */
export type Seal = 'missing' | 'wrong' | 'right';

interface Offer {
  readonly cluster: ClusterRecord | null;
  readonly join: JoinMaterial | null;
  readonly node: Ip | null;
}

export function checkSeal(
  secret: Secret | null,
  { cluster, join, node }: Offer,
  { images, seal }: { readonly images: readonly string[]; readonly seal: SealText },
): Seal {
  const offeredSeal = node === null ? undefined : join?.seals?.[node];
  if (cluster === null || join === null || node === null || offeredSeal === undefined)
    return 'missing';
  const { managers, token } = join;
  const text = sealedText({ cluster, node, images, managers, token });
  return secret !== null && seal(secret, text) === offeredSeal ? 'right' : 'wrong';
}
