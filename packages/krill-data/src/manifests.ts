import { z } from 'zod';
import { parseStored, storedText } from './stored-json.ts';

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
export const parseCaManifests = (text: string, file: string): Manifests =>
  manifestsIn(parseStored(text, caObjects, file));

/** The manifests in a command or snapshot of a trust anchor's signer. @throws UnknownData */
export const parseAnchorManifests = (text: string, file: string): Manifests =>
  manifestsIn(parseStored(text, z.object({}), file));

const manifestsIn = (stored: object): Manifests => ({
  revisions: [...revisionsBelow(stored)],
  text: () => storedText(stored),
});

function* revisionsBelow(value: unknown): Iterable<Revision> {
  if (typeof value !== 'object' || value === null) return;
  for (const [key, each] of Object.entries(value)) {
    if (key === 'revision' && revision.safeParse(each).success) yield each;
    else yield* revisionsBelow(each);
  }
}
