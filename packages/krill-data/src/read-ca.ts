import { createHash, createPublicKey } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { orWhenMissing, readText } from '@krillmanager/host';
import { z } from 'zod';
import { layout } from './layout.ts';
import { parseStored } from './stored-json.ts';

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
  readonly children: ReadonlySet<string>;
  /** As Krill stores them: "192.0.2.0/24-24 => 64496". */
  readonly roas: ReadonlySet<string>;
  /** When each ROA was last added or removed, for those that changed since the given time. */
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

const snapshotFile = z.object({
  version: z.int(),
  id: identity,
  children: names,
  routes: z.object({ map: names }),
});

const event = z.object({
  type: z.string(),
  auth: z.string().optional(),
  child: z.string().optional(),
  id: identity.optional(),
});

const commandFile = z.object({
  time: z.string(),
  effect: z.object({
    init: z.object({ id: identity }).optional(),
    events: z.array(event).optional(),
  }),
});

const readFile = async <T>(data: string, file: string, schema: z.ZodType<T>): Promise<T> =>
  parseStored(await readText(join(data, file)), schema, file);

/** @throws UnknownData */
export async function readCertifiedKeys(
  data: string,
  ca: string,
): Promise<readonly CertifiedKey[]> {
  const file = join(layout.caObjects, `${ca}.json`);
  // Krill without our patches accepts a CA for whose objects no file name is long enough.
  if (basename(file).length > 255) return [];
  const { classes } = await orWhenMissing({ classes: {} }, readFile(data, file, objectsFile));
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
 * Reads a CA's last stored state, and its commands since. Krill's API is no way to this: with each ROA
 * it gives the whole object that has it, so its answer grows with the square of their number.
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
    readFile(data, join(directory, 'snapshot.json'), snapshotFile),
  );
  const found = {
    identityKey: stored === null ? '' : keyId(stored.id.cert.public_key),
    children: new Set(Object.keys(stored?.children ?? {})),
    roas: new Set(Object.keys(stored?.routes.map ?? {})),
    changedAtMs: new Map<string, number>(),
    keysChangedAtMs: 0,
  };
  // A command that the stored state has already changes nothing if it is applied again, in its order.
  const commands = await readCommands(data, directory, stored?.version ?? 0, sinceMs);
  for (const { atMs, events } of commands) {
    for (const { type, auth = '', child = '', id } of events) {
      if (type === 'id_updated' && id) found.identityKey = keyId(id.cert.public_key);
      if (type === 'child_added') found.children.add(child);
      if (type === 'child_removed') found.children.delete(child);
      if (type === 'route_authorization_added') found.roas.add(auth);
      if (type === 'route_authorization_removed') found.roas.delete(auth);
      if (atMs < sinceMs) continue;
      if (auth !== '') found.changedAtMs.set(auth, atMs);
      if (changesKeys.test(type)) found.keysChangedAtMs = atMs;
    }
  }
  return found;
}

/** The commands from a version or a time on, whichever is earlier. Their objects are not kept. */
async function readCommands(data: string, directory: string, version: number, sinceMs: number) {
  const numbers = (await readdir(join(data, directory)))
    .flatMap((name) => /^command-(\d+)\.json$/.exec(name)?.[1] ?? [])
    .map(Number)
    .toSorted((a, b) => b - a);
  const commands: { atMs: number; events: z.infer<typeof event>[] }[] = [];
  for (const number of numbers) {
    const file = join(directory, `command-${number}.json`);
    const { time, effect } = await readFile(data, file, commandFile);
    const atMs = Date.parse(time);
    if (number < version && atMs < sinceMs) break;
    const events = effect.init ? [{ type: 'id_updated', ...effect.init }] : (effect.events ?? []);
    commands.push({
      atMs,
      events: events.map(({ type, auth, child, id }) => ({ type, auth, child, id })),
    });
  }
  return commands.reverse();
}

/** RFC 6487, 4.8.2: the SHA-1 of the key's bits. */
function keyId(publicKey: string): string {
  const key = createPublicKey({
    key: Buffer.from(publicKey, 'base64'),
    format: 'der',
    type: 'spki',
  });
  const bits = key.export({ type: 'pkcs1', format: 'der' });
  return createHash('sha1').update(bits).digest('hex').toUpperCase();
}

/** The keys that Krill's own signer has. An HSM has others. */
export const listKeys = async (data: string): Promise<ReadonlySet<string>> =>
  new Set(await orWhenMissing([], readdir(join(data, layout.keys))));
