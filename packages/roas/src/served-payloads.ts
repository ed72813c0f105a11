// Compares the payloads of a file (ROAs or ASPAs, as texts) with what a repository serves. It also predicts the "hold":
// from `least` losses on, nodes hold back an update that loses more than `percent` of the payloads, or empties a CA.
// A served payload is "surplus" if the file removes it, and "lost" if no new payload replaces it either.
import { dirname } from 'node:path';
import { exceedsShare } from '@krillmanager/audit';
import type { ServedPayload } from '@krillmanager/audit/served-payloads';
import { count, exitCodes, UserError } from '@krillmanager/core';
import type { CaInfo } from '@krillmanager/krill-api';

export interface HoldRule {
  readonly enabled: boolean;
  readonly percent: number;
  readonly least: number;
  readonly holdsEmptied: boolean;
}

export interface Served {
  /** The CA that publishes in each directory. CAs that publish elsewhere are not here. */
  readonly caAt: ReadonlyMap<string, string>;
  readonly payloads: readonly ServedPayload[];
}

export interface WantedPayloads {
  readonly noun: 'ROA' | 'ASPA';
  readonly cas: ReadonlyMap<string, CaInfo>;
  /** Krill publishes a row only while the CA has its resource. */
  readonly rows: readonly {
    readonly ca: string;
    readonly text: string;
    readonly hasResource: boolean;
  }[];
  /** What Krill has configured. */
  readonly current: (ca: string) => readonly string[];
  /** @returns a test for whether one of the new payloads replaces a removed one */
  readonly replacedBy: (added: readonly string[]) => (removed: string) => boolean;
}

/** Where the CA's keys publish. During a change of repository, those are two repositories. */
export const publicationPoints = ({ resource_classes }: CaInfo) =>
  Object.values(resource_classes)
    .flatMap(({ keys }) => Object.values(keys))
    .flatMap(({ active_key, new_key, old_key }) => [active_key, new_key, old_key])
    .flatMap((key) => key?.incoming_cert ?? [])
    .map(({ rpki_manifest, rpki_notify }) => ({
      directory: dirname(rpki_manifest),
      notification: rpki_notify,
    }));

/**
 * Finds the missing and the surplus payloads, and whether their removal would be held. It compares with what is served,
 * because after an interrupted run Krill's configuration already equals the file, while the removal is still held.
 */
export function compareServed(wanted: WantedPayloads, { caAt, payloads }: Served, hold: HoldRule) {
  const { noun, rows } = wanted;
  const localCas = new Set(caAt.values());
  const elsewhere = [...wanted.cas.keys()].filter((ca) => !localCas.has(ca));
  const published = [
    ...payloads.map(({ directory, kind, text }) => ({
      ca: kind === noun ? caAt.get(directory) : undefined,
      text,
    })),
    // CAs that publish elsewhere have no hold. They count, so that a truncated file still needs --allow-removal.
    ...elsewhere.flatMap((ca) => wanted.current(ca).map((text) => ({ ca, text }))),
  ];
  const publishedTexts = new Set(published.map(({ text }) => text));
  const keptTexts = new Set([
    ...rows.map(({ text }) => text),
    ...published.flatMap(({ ca, text }) => (ca ? [] : [text])), // Of another CA or kind.
  ]);
  const surplus = publishedTexts.difference(keptTexts);
  const missing = rows.flatMap(({ text, hasResource }) =>
    !publishedTexts.has(text) && hasResource ? text : [],
  );
  const isReplaced = wanted.replacedBy(missing);
  const lostTexts = new Set([...surplus].filter((text) => !isReplaced(text)));
  const lost = lostTexts.size;
  const mayEmptyCa = hold.enabled && hold.holdsEmptied && noun === 'ROA' && lost > 0;
  const emptiedCas = mayEmptyCa ? findEmptiedCas(published, rows, lostTexts, hold.least) : [];
  const aboveLimits =
    hold.enabled &&
    (emptiedCas.length > 0 ||
      exceedsShare({ of: publishedTexts.size, removed: lost, points: [] }, hold));
  return {
    surplus,
    differing: [...missing, ...surplus],
    elsewhere,
    removal: { lost, of: publishedTexts.size, aboveLimits, emptiedCas },
  };
}

/** The CAs that keep none of their published VRPs, and lose enough of them to be held. */
function findEmptiedCas(
  published: readonly { readonly ca: string | undefined; readonly text: string }[],
  rows: WantedPayloads['rows'],
  lostVrps: ReadonlySet<string>,
  minLoss: number,
): readonly string[] {
  const rowsByCa = Map.groupBy(rows, ({ ca }) => ca);
  return [...Map.groupBy(published, ({ ca }) => ca)].flatMap(([ca, payloads]) => {
    if (ca === undefined) return [];
    const vrps = new Set(payloads.map(({ text }) => text));
    const keepsVrp = rowsByCa.get(ca)?.some(({ text }) => vrps.has(text));
    return !keepsVrp && vrps.intersection(lostVrps).size >= minLoss ? [ca] : [];
  });
}

export const stillDiffers = (noun: string, differing: readonly string[], hint: string) =>
  new UserError(
    `the repository differs from the file in ${count(differing.length, noun)}, such as ${differing[0]}`,
    { hint, exitCode: exitCodes.notConverged },
  );
