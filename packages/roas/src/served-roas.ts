import { dirname, join } from 'node:path';
import {
  exceedsShare,
  lostObjects,
  publishedRoa,
  readSnapshot,
  roaPayloads,
} from '@krillmanager/audit';
import {
  type Answers,
  type ClusterSettings,
  count,
  coveringPrefixes,
  exitCodes,
  holdsEmptiedCas,
  type Ip,
  messageOf,
  onChange,
  repositoryUris,
  rethrowAs,
  UserError,
} from '@krillmanager/core';
import { readSnapshotPath } from '@krillmanager/host';
import { readCertifiedKeys } from '@krillmanager/krill-data';
import { acceptUpdate, awaitPublished, awaitServed } from '@krillmanager/plan';
import { mapCas } from './map-cas.ts';
import type { ObservedCas } from './plan-roas.ts';
import type { RoaContext } from './ports.ts';
import { parseRoaText, type Roa, roaText } from './roa.ts';

export interface WantedRoas {
  readonly rows: readonly Roa[];
  readonly observed: ObservedCas;
  readonly settings: ClusterSettings;
}

const snapshotIn = async (rrdp: string) => readSnapshot(await readSnapshotPath(rrdp));

/** The payloads in the snapshot of an RRDP directory. */
async function readPayloads(rrdp: string) {
  const { objects } = await snapshotIn(rrdp);
  return objects.flatMap(({ uri, what, payloads }) => {
    const [point, isRoa] = [dirname(uri), what === roaPayloads];
    return payloads.map((key) => ({ point, isRoa, text: isRoa ? publishedRoa(key) : key }));
  });
}

export const readServedRoas = async (rrdp: string) =>
  (await readPayloads(rrdp)).flatMap(({ isRoa, text }) => (isRoa ? [parseRoaText(text)] : []));

/**
 * Compares the file with what this node serves, as the hold does. Krill's ROAs would not do: after an
 * interrupted run they equal the file, and the removal is still held.
 */
export async function compareServed(
  { machine }: RoaContext,
  { rows, observed, settings }: WantedRoas,
) {
  const sources = machine.roaSources();
  const [data, served] = [await sources.data(), await sources.served()];
  const hasRepository = settings.krill.mode !== 'third-party';
  const repository = repositoryUris(settings).rsync;
  const caAt = new Map<string, string>();
  await mapCas(hasRepository ? observed.keys() : [], async (ca) => {
    for (const { manifestUri } of await readCertifiedKeys(data, ca)) {
      if (manifestUri.startsWith(repository)) caAt.set(dirname(manifestUri), ca);
    }
  });
  const here = new Set(caAt.values());
  const elsewhere = [...observed.keys()].filter((ca) => !here.has(ca));
  const payloads =
    here.size === 0
      ? []
      : await readPayloads(served).catch(
          rethrowAs(
            'cannot read what this node serves',
            'see "krillmanager status", or run the command on another node',
          ),
        );
  const published = [
    ...payloads.map(({ point, isRoa, text }) => ({
      ca: isRoa ? caAt.get(point) : undefined,
      text,
    })),
    // Another repository has no hold, so a truncated file would do even more harm there.
    ...elsewhere.flatMap(
      (ca) => observed.get(ca)?.present.map((roa) => ({ ca, text: roaText(roa) })) ?? [],
    ),
  ];
  const all = new Set(published.map(({ text }) => text));
  const kept = new Set([
    ...rows.map(roaText),
    ...published.flatMap(({ ca, text }) => (ca ? [] : [text])),
  ]);
  const surplus = all.difference(kept);
  const missing = rows.filter(
    (roa) => !all.has(roaText(roa)) && observed.get(roa.ca)?.holds(roa.prefix),
  );
  const replacing = coveringPrefixes(missing);
  const lostVrps = new Set(
    [...surplus].filter((text) => replacing(parseRoaText(text).prefix).length === 0),
  );
  const lost = lostVrps.size;
  const isChecked = settings.hold.enabled && holdsEmptiedCas(settings);
  const emptiedCas = isChecked
    ? findEmptiedCas(published, rows, lostVrps, settings.hold.least)
    : [];
  const aboveLimits =
    settings.hold.enabled &&
    (emptiedCas.length > 0 ||
      exceedsShare({ of: all.size, removed: lost, points: [] }, settings.hold));
  return {
    surplus,
    differing: [...missing.map(roaText), ...surplus],
    elsewhere,
    removal: { lost, of: all.size, aboveLimits, emptiedCas },
  };
}

/** The CAs that keep none of their published VRPs, and lose enough of them to be held. */
function findEmptiedCas(
  published: readonly { readonly ca: string | undefined; readonly text: string }[],
  rows: readonly Roa[],
  lostVrps: ReadonlySet<string>,
  minLoss: number,
): readonly string[] {
  const rowsByCa = Map.groupBy(rows, ({ ca }) => ca);
  return [...Map.groupBy(published, ({ ca }) => ca)].flatMap(([ca, payloads]) => {
    if (ca === undefined) return [];
    const vrps = new Set(payloads.map(({ text }) => text));
    const keepsVrp = rowsByCa.get(ca)?.some((roa) => vrps.has(roaText(roa)));
    return !keepsVrp && vrps.intersection(lostVrps).size >= minLoss ? [ca] : [];
  });
}

class OtherLoss extends UserError {}

/**
 * Waits until the nodes serve the file. It accepts a held update that loses only agreed ROAs.
 * @throws UserError (exit 5)
 */
export async function awaitRoas(
  context: RoaContext,
  wanted: WantedRoas,
  agreed: ReadonlySet<string>,
  self: Ip,
): Promise<void> {
  const { machine, say } = context;
  const { nodes } = wanted.settings;
  const progress = onChange(say);
  const version = await awaitPublished(machine, progress);
  let judged: { serial: number; others: readonly string[] } | undefined;
  const onPoll = async (answers: Answers): Promise<void> => {
    // Only this node's hold can be compared with its snapshot. The acceptance counts for all nodes.
    const held = answers.get(self)?.held;
    if (held?.session !== version.session || held.serial < version.serial) return;
    if (judged?.serial !== held.serial) {
      const lost = await lostPayloads(context).catch((error: unknown) =>
        progress(`cannot read the held update yet: ${messageOf(error)}`),
      );
      if (!lost) return;
      judged = { serial: held.serial, others: lost.filter((text) => !agreed.has(text)) };
      if (judged.others.length === 0) await acceptUpdate(machine.files, held);
    }
    // Before its review, an agent may still find the update harmless.
    if (judged.others.length === 0 || !held.review) return;
    throw new OtherLoss(
      `Krill has the ROAs, but the update is held: it removes ${count(judged.others.length, 'other payload')}, such as ${judged.others[0]}`,
      {
        hint: 'if that is right, run "krillmanager accept". If not, correct Krill, and run this command again',
        exitCode: exitCodes.notConverged,
      },
    );
  };
  const hint = 'Krill has the ROAs: see "krillmanager status" and "krillmanager audit"';
  const hold = await awaitServed(version, machine, { nodes, hint, progress, onPoll }).catch(
    (error: unknown) => {
      if (error instanceof OtherLoss) return error;
      throw error;
    },
  );
  // A serial proves nothing if the repository has refused the CA's objects.
  const { differing } = await compareServed(context, wanted);
  if (differing.length === 0) return;
  throw (
    hold ??
    new UserError(
      `the repository differs from the file in ${count(differing.length, 'ROA')}, such as ${differing[0]}`,
      { hint, exitCode: exitCodes.notConverged },
    )
  );
}

/** What is served and no longer offered by Krill: the texts of ROAs, and the URIs of other objects. */
async function lostPayloads({ machine }: RoaContext): Promise<readonly string[]> {
  const sources = machine.roaSources();
  const [data, served] = [await sources.data(), await sources.served()];
  const offered = await snapshotIn(join(data, 'repo/rrdp'));
  return lostObjects((await snapshotIn(served)).objects, offered).flatMap(
    ({ uri, what, payloads }) => (what === roaPayloads ? payloads.map(publishedRoa) : [uri]),
  );
}
