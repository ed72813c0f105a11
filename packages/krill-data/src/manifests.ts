import { z } from 'zod';
import { readStored } from './stored-json.ts';

/** Number and times of the current manifest and CRL of one key. */
const revision = z.object({ number: z.int(), this_update: z.string(), next_update: z.string() });
export type Revision = z.infer<typeof revision>;

const ofKey = z.object({ revision });

/** A CA has two keys in a class while it rolls its key. */
const keys = z.discriminatedUnion('type', [
  z.object({ type: z.literal('current'), current_set: ofKey }),
  z.object({ type: z.literal('staging'), current_set: ofKey, staging_set: ofKey }),
  z.object({ type: z.literal('old'), current_set: ofKey, old_set: ofKey }),
]);

const caObjects = z.object({ classes: z.record(z.string(), z.object({ keys })) });

export interface Manifests {
  /** The caller may change them. */
  readonly revisions: readonly Revision[];
  /** The whole file, with these changes. */
  readonly text: () => string;
}

/** The manifests in a CA's file below ca_objects. @throws UnknownData */
export function parseCaManifests(text: string, file: string): Manifests {
  readStored(text, caObjects, file);
  return findManifests(text);
}

/** The manifests in a command or snapshot of a trust anchor's signer. @throws UnknownData */
export function parseAnchorManifests(text: string, file: string): Manifests {
  readStored(text, z.object({}), file);
  return findManifests(text);
}

/**
 * Parses only the revisions, and leaves all other bytes as they are. A CA's file may have hundreds of
 * megabytes, and the supervisor has to renew its locks each second.
 */
export function findManifests(text: string): Manifests {
  // The texts are at the even places, and the revisions between them.
  const parts = text.split(/(?<="revision":\s?)(\{[^{}]*\})/);
  const found = new Map<number, Revision>();
  for (let at = 1; at < parts.length; at += 2) {
    const value: unknown = JSON.parse(parts[at] ?? '');
    if (revision.safeParse(value).success) found.set(at, value as Revision);
  }
  const written = (part: string, at: number): string =>
    found.has(at) ? JSON.stringify(found.get(at), null, 2) : part;
  return { revisions: [...found.values()], text: () => parts.map(written).join('') };
}

/** No CA issues a manifest each millisecond. So the clock is above all numbers that were ever used. */
export function raiseTo(revisions: readonly Revision[], least: number): void {
  for (const each of revisions) each.number = Math.max(each.number, Math.ceil(least));
}

/** Krill renews a manifest some hours before the end that it has stored. */
export function letEnd(revisions: readonly Revision[], atMs: number): void {
  for (const each of revisions) each.next_update = new Date(atMs).toISOString();
}
