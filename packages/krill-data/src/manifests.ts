import { z } from 'zod';
import { readStored } from './stored-json.ts';

/** Number and times of the current manifest and CRL of one key. */
const revision = z.object({ number: z.int(), this_update: z.string(), next_update: z.string() });
export type Revision = z.infer<typeof revision>;

const keySet = z.object({ revision });

/** A CA has two keys in a class while it rolls its key. */
const keys = z.discriminatedUnion('type', [
  z.object({ type: z.literal('current'), current_set: keySet }),
  z.object({ type: z.literal('staging'), current_set: keySet, staging_set: keySet }),
  z.object({ type: z.literal('old'), current_set: keySet, old_set: keySet }),
]);

const caObjects = z.object({ classes: z.record(z.string(), z.object({ keys })) });

export interface Manifests {
  /** The caller may edit these revisions in place. */
  readonly revisions: readonly Revision[];
  /** The whole file, with the edited revisions. */
  readonly content: () => Buffer;
}

/** The manifests in a CA's file below ca_objects. @throws UnknownData */
export function parseCaManifests(text: string, file: string): Manifests {
  readStored(text, caObjects, file);
  return findManifests(Buffer.from(text));
}

/** The manifests in a command or snapshot of a trust anchor's signer. @throws UnknownData */
export function parseAnchorManifests(text: string, file: string): Manifests {
  readStored(text, z.object({}), file);
  return findManifests(Buffer.from(text));
}

/**
 * Parses only the revisions, and leaves all other bytes as they are. A CA's file may have hundreds of
 * megabytes, and the supervisor has to renew its locks each second.
 */
export function findManifests(bytes: Buffer): Manifests {
  const matches: { readonly start: number; readonly end: number; readonly value: Revision }[] = [];
  for (let at = bytes.indexOf(key); at >= 0; at = bytes.indexOf(key, at + 1)) {
    const start = at + key.length;
    const [text] = /^\s*\{[^{}]*\}/.exec(bytes.toString('latin1', start, start + 1000)) ?? [];
    const value: unknown = text && JSON.parse(text);
    if (text && revision.safeParse(value).success)
      matches.push({ start, end: start + text.length, value: value as Revision });
  }
  const content = (): Buffer =>
    Buffer.concat([
      ...matches.flatMap(({ start, value }, at) => [
        bytes.subarray(matches[at - 1]?.end ?? 0, start),
        Buffer.from(` ${JSON.stringify(value, null, 2)}`),
      ]),
      bytes.subarray(matches.at(-1)?.end ?? 0),
    ]);
  return { revisions: matches.map(({ value }) => value), content };
}

const key = '"revision":';

/** Raises manifest numbers. The time in ms is a safe `minNumber`, because no CA issues a manifest each millisecond. */
export function raiseTo(revisions: readonly Revision[], minNumber: number): void {
  for (const each of revisions) each.number = Math.max(each.number, Math.ceil(minNumber));
}

/** Sets when the manifests seem to expire. Krill reissues each some hours before that. */
export function setNextUpdate(revisions: readonly Revision[], atMs: number): void {
  for (const each of revisions) each.next_update = new Date(atMs).toISOString();
}
