/** Which of Krill's CAs a file is the whole truth about, and the refusals of a file that would miss one in silence. */
import { printable, usageError } from '@krillmanager/core';
import { KrillApiError } from '@krillmanager/krill-api';
import { type CaFile, wrongRows } from './ca-file.ts';
import type { EarlierVersions } from './earlier-versions.ts';
import { mapCas } from './map-cas.ts';
import type { OfCa, PayloadKind } from './payload-kinds.ts';
import type { ApplyTarget } from './ports.ts';

export interface FileScope<Payload> {
  readonly file: CaFile<Payload>;
  /** Of --ca. */
  readonly onlyCa: string | undefined;
  /** With them, only what they list is removed. */
  readonly earlier: EarlierVersions | null;
  /** The CAs of a pipeline's other file. They count here, too, although they have no row. */
  readonly otherCas?: Iterable<string>;
}

/**
 * @returns the CAs that count and that Krill has. `formerCas` are those of them that only earlier versions name
 * @throws UserError (usage)
 */
export async function chooseCas<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  { file, onlyCa, earlier, otherCas = [] }: FileScope<Payload>,
  target: ApplyTarget,
) {
  const existing = new Set(await target.api.cas());
  await refuseUnknownCas(file, existing, target);
  const named = new Set([...file.cas.keys(), ...otherCas]);
  const formerCas = (earlier?.cas ?? new Set<string>()).difference(named).intersection(existing);
  if (named.size + formerCas.size + file.wrong.length === 0) {
    if (onlyCa !== undefined && (file.skipped.size > 0 || !existing.has(onlyCa)))
      throw usageError(
        `the file has no row of CA ${onlyCa}`,
        `nothing was changed; correct --ca, or ${noneRow(kind, onlyCa)}`,
      );
    await refuseUnlisted(kind, onlyCa === undefined ? existing : [onlyCa], target);
  }
  return { cas: named.intersection(existing).union(formerCas), formerCas };
}

const noneRow = <Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  ca: string,
) => `say that it has no ${kind.noun} with the row "${kind.formatCsv([], [ca]).split('\n')[1]}"`;

/** More CAs than these that the login cannot read are no typos. */
const maxAsked = 100;

/** A skipped row with a misspelt CA would lose its ROA. A login that is limited to some CAs cannot tell that. */
async function refuseUnknownCas(
  { skipped, unit }: CaFile<unknown>,
  readable: ReadonlySet<string>,
  { api, remedies }: ApplyTarget,
): Promise<void> {
  const isUnknown = (ca: string): Promise<boolean> =>
    api.ca(encodeURIComponent(ca)).then(
      () => false,
      (error: unknown) => {
        if (error instanceof KrillApiError && error.status < 500) return error.status !== 403;
        throw error;
      },
    );
  const doubtful = [...skipped.keys()].filter((ca) => !readable.has(ca)).slice(0, maxAsked);
  const wrong = await mapCas(doubtful, async (ca) => {
    const why = `Krill has no CA ${printable(ca)}: ${remedies.unknownCa}`;
    return (await isUnknown(ca)) ? (skipped.get(ca) ?? []).map((line) => ({ line, why })) : [];
  });
  if (wrong.flat().length > 0) throw wrongRows(unit, wrong.flat());
}

/** A file without rows names no CA. It must not pass for equal, or for the removal of the last row. */
async function refuseUnlisted<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  cas: Iterable<string>,
  target: ApplyTarget,
): Promise<void> {
  const [first] = (await mapCas(cas, (ca) => kind.read(target, ca))).flat();
  if (first === undefined) return;
  throw usageError(
    `the file has no rows, but CA ${first.ca} has ${kind.noun}s`,
    `nothing was changed; give each of the file's CAs a row, as "${kind.command} export" does. For a CA of yours, ${noneRow(kind, 'NAME')}`,
  );
}
