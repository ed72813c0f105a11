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
  /** The SHA-256 in hex, and the end, of the manifest that Krill has made last. */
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
  /** Of those ROAs that have one. */
  readonly comments: ReadonlyMap<string, string>;
  /** When each ROA, router key and ASPA ("AS64496") last changed, if that was since the given time. */
  readonly changedAtMs: ReadonlyMap<string, number>;
  /** The same for its keys, certificates and repository; 0 if they did not change since then. */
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
  // Krill without our patches accepts a CA for whose objects no file name is long enough.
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
 * Reads a CA's last stored state, and its commands since. Krill's API is no way to this: unpatched,
 * it repeats the whole object for each of its ROAs, so its answer grows with the square of their number.
 * @param sinceMs the times of later changes are wanted
 * @throws UnknownData
 */
export async function readCaConfiguration(
  data: string,
  ca: string,
  sinceMs = Number.POSITIVE_INFINITY,
): Promise<CaConfiguration> {
  const directory = join(layout.cas, ca);
  const stored = await orWhenMissing(
    null,
    viewStoredFile(data, join(directory, 'snapshot.json'), snapshotFile),
  );
  const found = storedState(stored);
  // A command that the stored state has already changes nothing if it is applied again, in its order.
  const commands = await readCommands(data, directory, stored?.version ?? 0, sinceMs);
  for (const { atMs, events } of commands) {
    for (const each of events) {
      applyToIdentities(found, each);
      applyToPendingKeys(found, each);
      applyToComments(found, each);
      const changed = applyToPayloads(found, each);
      if (atMs < sinceMs) continue;
      if (changed !== null) found.changedAtMs.set(changed, atMs);
      if (changesKeys.test(each.type)) found.keysChangedAtMs = atMs;
    }
  }
  return found;
}

type State = ReturnType<typeof storedState>;

function storedState(stored: z.infer<typeof snapshotFile> | null) {
  const children = Object.entries(stored?.children ?? {});
  const aspas = Object.values(stored?.aspas?.attestations ?? {});
  return {
    identityKey: stored === null ? '' : keyId(stored.id.cert.public_key),
    pendingKeys: new Map(
      Object.entries(stored?.resources ?? {}).flatMap(([name, { key_state }]) => {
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
    roas: new Set(Object.keys(stored?.routes.map ?? {})),
    comments: new Map(
      Object.entries(stored?.routes.map ?? {}).flatMap(([roa, { comment }]) =>
        comment ? [[roa, comment]] : [],
      ),
    ),
    aspas: new Map(aspas.map(({ customer, providers }) => [customer, new Set(providers)])),
    routerKeys: new Set(Object.keys(stored?.bgpsec_defs ?? {})),
    changedAtMs: new Map<string, number>(),
    keysChangedAtMs: 0,
  };
}

function applyToIdentities(found: State, { type, id, child = '', ki = '' }: Event): void {
  if (type === 'id_updated' && id) found.identityKey = keyId(id.cert.public_key);
  if (type === 'child_added') found.children.add(child);
  if (type === 'child_removed') found.children.delete(child);
  if (type === 'child_certificate_issued') found.childByKey.set(ki, child);
  if (type === 'child_suspended') found.suspended.add(child);
  if (type === 'child_unsuspended' || type === 'child_removed') found.suspended.delete(child);
}

function applyToPendingKeys({ pendingKeys }: State, given: Event): void {
  const { type, resource_class_name: name = '' } = given;
  const id = given.pending_key ?? given.pending_key_id;
  if (id !== undefined) pendingKeys.set(name, id);
  if (type.startsWith('key_pending_to_') || type === 'resource_class_removed')
    pendingKeys.delete(name);
}

function applyToComments({ comments }: State, { type, auth = '', comment }: Event): void {
  if (!type.startsWith('route_authorization_')) return;
  if (comment) comments.set(auth, comment);
  else comments.delete(auth);
}

/** @returns what it has changed. A new comment changes nothing that is published. */
function applyToPayloads({ roas, aspas, routerKeys }: State, given: Event): string | null {
  const { type, auth = '', key = '', aspa_config: added, update } = given;
  const customer = added?.customer ?? given.customer ?? 0;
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
