import { basename, join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { z } from 'zod';
import { keyId } from './keys/key-file.ts';
import { layout } from './layout.ts';
import { listCommands, viewStoredFile } from './stored-json.ts';

/** A key of a CA for which a parent has issued a certificate. */
export interface CertifiedKey {
  /** The name of its file below `keys`. */
  readonly id: string;
  /** It signs the ROAs. During a key roll, another key has a certificate, too. */
  readonly isCurrent: boolean;
  /** The certificate that Krill has received last, and where the parent publishes it. */
  readonly certificate: Buffer;
  readonly certificateUri: string;
  readonly manifestUri: string;
  /** The SHA-256 in hex, and the expiry, of the manifest that Krill has made last. */
  readonly manifestHash: string;
  readonly manifestEndsMs: number;
}

/** What an operator has configured for a CA. */
export interface CaConfiguration {
  /** The key that signs its messages to parents and repository. */
  readonly identityKey: string;
  /** By resource class, the key that waits for its first certificate. */
  readonly pendingKeys: ReadonlyMap<string, string>;
  readonly children: ReadonlySet<string>;
  readonly suspended: ReadonlySet<string>;
  /** The child for each id of a key that it has certified. */
  readonly childByKey: ReadonlyMap<string, string>;
  /** The providers of each customer AS. */
  readonly aspas: ReadonlyMap<number, ReadonlySet<number>>;
  /** "ROUTER-", the AS number in hex, and the id of the key. */
  readonly routerKeys: ReadonlySet<string>;
  /** As Krill stores them: "192.0.2.0/24-24 => 64496". */
  readonly roas: ReadonlySet<string>;
  /** The comment of each ROA that has one. */
  readonly comments: ReadonlyMap<string, string>;
  /** When each ROA, router key and ASPA ("AS64496") last changed, if that was since `sinceMs`. */
  readonly changedAtMs: ReadonlyMap<string, number>;
  /** When its keys, certificates or repository last changed; 0 if that was before `sinceMs`. */
  readonly keysChangedAtMs: number;
}

const keySet = z.object({
  signing_cert: z.object({
    uri: z.string(),
    rpki_manifest: z.string(),
    key: z.string(),
    base64: z.string(),
  }),
  revision: z.object({ next_update: z.string() }),
  manifest: z.object({ hash: z.string() }),
});

const keySets = z.object({
  current_set: keySet,
  staging_set: keySet.optional(),
  old_set: keySet.optional(),
});
const objectsFile = z.object({ classes: z.record(z.string(), z.object({ keys: keySets })) });

const identity = z.object({ cert: z.object({ public_key: z.string() }) });
const names = z.record(z.string(), z.unknown());

const aspa = z.object({ customer: z.int(), providers: z.array(z.int()) });
const child = z.object({ state: z.string().optional(), used_keys: names.optional() });

const pendingKey = z.object({ key_id: z.string() });
const keyState = z.object({
  pending: pendingKey.optional(),
  roll_pending: z.tuple([pendingKey, z.unknown()]).optional(),
});

const snapshotFile = z.object({
  version: z.int(),
  id: identity,
  resources: z.record(z.string(), z.object({ key_state: keyState })).optional(),
  children: z.record(z.string(), child),
  aspas: z.object({ attestations: z.record(z.string(), aspa) }).optional(),
  bgpsec_defs: names.optional(),
  routes: z.object({ map: z.record(z.string(), z.object({ comment: z.string().nullish() })) }),
});

const event = z.object({
  type: z.string(),
  auth: z.string().optional(),
  comment: z.string().nullish(),
  child: z.string().optional(),
  id: identity.optional(),
  ki: z.string().optional(),
  resource_class_name: z.string().optional(),
  pending_key: z.string().optional(),
  pending_key_id: z.string().optional(),
  key: z.string().optional(),
  aspa_config: aspa.optional(),
  customer: z.int().optional(),
  update: z.object({ added: z.array(z.int()), removed: z.array(z.int()) }).optional(),
});
type Event = z.infer<typeof event>;

const commandFile = z.object({
  time: z.string(),
  effect: z.object({
    init: z.object({ id: identity }).optional(),
    events: z.array(event).optional(),
  }),
});

/** @throws UnknownData */
export async function readCertifiedKeys(
  data: string,
  ca: string,
): Promise<readonly CertifiedKey[]> {
  const file = join(layout.caObjects, `${ca}.json`);
  // An unpatched Krill accepts a CA whose name is too long for a file name. Such a CA has no objects.
  if (basename(file).length > 255) return [];
  const { classes } = await orWhenMissing({ classes: {} }, viewStoredFile(data, file, objectsFile));
  return Object.values<{ keys: z.infer<typeof keySets> }>(classes).flatMap(({ keys }) =>
    [keys.current_set, keys.staging_set, keys.old_set]
      .filter((set) => set !== undefined)
      .map(({ signing_cert: received, revision, manifest }, at) => ({
        id: keyId(received.key),
        isCurrent: at === 0,
        certificate: Buffer.from(received.base64, 'base64'),
        certificateUri: received.uri,
        manifestUri: received.rpki_manifest,
        manifestHash: manifest.hash,
        manifestEndsMs: Date.parse(revision.next_update),
      })),
  );
}

const changesKeys = /^(?:key_|certificate_received|resource_class_|repo_updated)/;

/**
 * Reads a CA's last stored state, and its commands since. Krill's API cannot be used for this: unpatched, it
 * repeats the whole object for each of its ROAs, so its answer grows with the square of their number.
 * @param sinceMs changes from this time on are reported in `changedAtMs` and `keysChangedAtMs`
 * @throws UnknownData
 */
export async function readCaConfiguration(
  data: string,
  ca: string,
  sinceMs = Number.POSITIVE_INFINITY,
): Promise<CaConfiguration> {
  const directory = join(layout.cas, ca);
  const snapshot = await orWhenMissing(
    null,
    viewStoredFile(data, join(directory, 'snapshot.json'), snapshotFile),
  );
  const caState = storedState(snapshot);
  // Replaying, in order, commands that the snapshot already includes changes nothing.
  const commands = await readCommands(data, directory, snapshot?.version ?? 0, sinceMs);
  for (const { atMs, events } of commands) {
    for (const each of events) {
      applyToIdentities(caState, each);
      applyToPendingKeys(caState, each);
      applyToComments(caState, each);
      const changed = applyToPayloads(caState, each);
      if (atMs < sinceMs) continue;
      if (changed !== null) caState.changedAtMs.set(changed, atMs);
      if (changesKeys.test(each.type)) caState.keysChangedAtMs = atMs;
    }
  }
  return caState;
}

type State = ReturnType<typeof storedState>;

function storedState(snapshot: z.infer<typeof snapshotFile> | null) {
  const children = Object.entries(snapshot?.children ?? {});
  const aspas = Object.values(snapshot?.aspas?.attestations ?? {});
  return {
    identityKey: snapshot === null ? '' : keyId(snapshot.id.cert.public_key),
    pendingKeys: new Map(
      Object.entries(snapshot?.resources ?? {}).flatMap(([name, { key_state }]) => {
        const key = key_state.pending ?? key_state.roll_pending?.[0];
        return key ? [[name, key.key_id]] : [];
      }),
    ),
    children: new Set(children.map(([name]) => name)),
    suspended: new Set(
      children.flatMap(([name, { state }]) => (state === 'suspended' ? [name] : [])),
    ),
    childByKey: new Map(
      children.flatMap(([name, { used_keys = {} }]) =>
        Object.keys(used_keys).map((id) => [id, name]),
      ),
    ),
    roas: new Set(Object.keys(snapshot?.routes.map ?? {})),
    comments: new Map(
      Object.entries(snapshot?.routes.map ?? {}).flatMap(([roa, { comment }]) =>
        comment ? [[roa, comment]] : [],
      ),
    ),
    aspas: new Map(aspas.map(({ customer, providers }) => [customer, new Set(providers)])),
    routerKeys: new Set(Object.keys(snapshot?.bgpsec_defs ?? {})),
    changedAtMs: new Map<string, number>(),
    keysChangedAtMs: 0,
  };
}

function applyToIdentities(caState: State, { type, id, child = '', ki = '' }: Event): void {
  if (type === 'id_updated' && id) caState.identityKey = keyId(id.cert.public_key);
  if (type === 'child_added') caState.children.add(child);
  if (type === 'child_removed') caState.children.delete(child);
  if (type === 'child_certificate_issued') caState.childByKey.set(ki, child);
  if (type === 'child_suspended') caState.suspended.add(child);
  if (type === 'child_unsuspended' || type === 'child_removed') caState.suspended.delete(child);
}

function applyToPendingKeys({ pendingKeys }: State, caEvent: Event): void {
  const { type, resource_class_name: name = '' } = caEvent;
  const id = caEvent.pending_key ?? caEvent.pending_key_id;
  if (id !== undefined) pendingKeys.set(name, id);
  if (type.startsWith('key_pending_to_') || type === 'resource_class_removed')
    pendingKeys.delete(name);
}

function applyToComments({ comments }: State, { type, auth = '', comment }: Event): void {
  if (!type.startsWith('route_authorization_')) return;
  if (comment) comments.set(auth, comment);
  else comments.delete(auth);
}

/** @returns the changed ROA, router key or ASPA; null for other events, such as a new comment */
function applyToPayloads({ roas, aspas, routerKeys }: State, caEvent: Event): string | null {
  const { type, auth = '', key = '', aspa_config: added, update } = caEvent;
  const customer = added?.customer ?? caEvent.customer ?? 0;
  if (type === 'route_authorization_added') roas.add(auth);
  else if (type === 'route_authorization_removed') roas.delete(auth);
  else if (type === 'bgp_sec_definition_added') routerKeys.add(key);
  else if (type === 'bgp_sec_definition_removed') routerKeys.delete(key);
  else if (type === 'aspa_config_added') aspas.set(customer, new Set(added?.providers));
  else if (type === 'aspa_config_removed') aspas.delete(customer);
  else if (type === 'aspa_config_updated') {
    const kept = new Set(aspas.get(customer)).difference(new Set(update?.removed));
    aspas.set(customer, kept.union(new Set(update?.added)));
    if (aspas.get(customer)?.size === 0) aspas.delete(customer);
  } else return null;
  return auth || key || `AS${customer}`;
}

/** The commands from a version or a time on, whichever is earlier. Their objects are not kept. */
async function readCommands(data: string, directory: string, version: number, sinceMs: number) {
  const commands: { atMs: number; events: Event[] }[] = [];
  for (const { number, file } of (await listCommands(data, directory)).toReversed()) {
    const { time, effect } = await viewStoredFile(data, file, commandFile);
    const atMs = Date.parse(time);
    if (number < version && atMs < sinceMs) break;
    const events = effect.init ? [{ type: 'id_updated', ...effect.init }] : (effect.events ?? []);
    commands.push({ atMs, events: events.map((each) => event.parse(each)) });
  }
  return commands.reverse();
}
