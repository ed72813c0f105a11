// These commands also run without a release. So this file loads nothing that needs a node.
import { exitCodes, usageError } from '@krillmanager/core';
import { sortAspas } from '@krillmanager/roas/aspa';
import { formatAspaCsv, parseAspaFile } from '@krillmanager/roas/aspa-file';
import { aspaChange, roaChange } from '@krillmanager/roas/change-cas';
import { describeChange, parseSubject, replayCommands } from '@krillmanager/roas/history';
import { mapCas } from '@krillmanager/roas/map-cas';
import type { RoaSource } from '@krillmanager/roas/ports';
import { readList } from '@krillmanager/roas/read-list';
import { sortRoas } from '@krillmanager/roas/roa';
import { formatCsv } from '@krillmanager/roas/roa-csv';
import { parseRoaList } from '@krillmanager/roas/roa-list';
import { applyFile } from '../roas/apply-file.ts';
import { type ChosenKrill, chooseKrill } from '../roas/choose-krill.ts';
import type { BusyContext } from '../roas/context.ts';

export async function roasExport(context: BusyContext): Promise<number> {
  const roas = sortRoas(await readCas(context, 'roas export', (source, ca) => source.roas(ca)));
  context.print({ roas }, formatCsv(roas));
  return exitCodes.ok;
}

export async function aspasExport(context: BusyContext): Promise<number> {
  const aspas = sortAspas(await readCas(context, 'aspas export', (source, ca) => source.aspas(ca)));
  context.print({ aspas }, formatAspaCsv(aspas));
  return exitCodes.ok;
}

/** @param word a prefix or an ASN */
export async function roasHistory(context: BusyContext, word?: string): Promise<number> {
  const subject = parseSubject(word);
  const found = await readCas(
    context,
    'roas history',
    async (source, ca) => replayCommands(ca, await source.commands(ca), subject).changes,
  );
  const changes = inOrderOfTime(found);
  context.print({ changes }, changes.map(describeChange).join(''));
  if (changes.length === 0)
    context.log(`Krill's history has no change${word ? ` of ${word}` : ''}.`);
  return exitCodes.ok;
}

/** Each CA's changes keep their order, also if Krill's clock was once set back. */
function inOrderOfTime<T extends { readonly ca: string; readonly at: string }>(changes: T[]): T[] {
  const latest = new Map<string, number>();
  return changes
    .map((change) => {
      const atMs = Math.max(Date.parse(change.at), latest.get(change.ca) ?? 0);
      latest.set(change.ca, atMs);
      return { change, atMs };
    })
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ change }) => change);
}

/** Reads the CA of --ca, or all. */
async function readCas<T>(
  context: BusyContext,
  name: string,
  read: (source: RoaSource, ca: string) => Promise<readonly T[]>,
): Promise<T[]> {
  const krill = await chooseKrill(context, name);
  const { ca } = krill;
  context.busy('Reading the CAs');
  return krill.read(async (source) => {
    const cas = await source.cas();
    if (ca !== undefined && !cas.includes(ca))
      throw usageError(`there is no CA ${ca}${krill.forLogin}`, 'leave out --ca to see all CAs');
    return (await mapCas(ca === undefined ? cas : [ca], (each) => read(source, each))).flat();
  });
}

/** Makes the CAs that a file names equal to it. */
export async function roasApply(context: BusyContext, path = ''): Promise<number> {
  const { krill, bytes } = await prepareApply(context, 'roas apply', path);
  const file = parseRoaList(bytes, krill.ca);
  if (context.options.exitCode && file.rows.length + file.wrong.length === 0)
    throw usageError(
      'the file has no rows, so it names no CA to compare',
      'fill it with "roas export"',
    );
  return krill.change((target) => applyFile(context, target, roaChange(target, file)));
}

export async function aspasApply(context: BusyContext, path = ''): Promise<number> {
  const { krill, bytes } = await prepareApply(context, 'aspas apply', path);
  const file = parseAspaFile(bytes, krill.ca);
  if (file.cas.size + file.wrong.length === 0) await refuseUnlistedAspas(krill);
  return krill.change((target) => applyFile(context, target, aspaChange(target, file)));
}

/** A file without rows names no CA. Otherwise it would pass for equal, or for the removal of the last ASPA. */
async function refuseUnlistedAspas(krill: ChosenKrill): Promise<void> {
  const { ca } = krill;
  const aspas = await krill.read(async (source) =>
    mapCas(ca === undefined ? await source.cas() : [ca], (each) => source.aspas(each)),
  );
  const [first] = aspas.flat();
  if (first === undefined) return;
  throw usageError(
    `the file has no rows, but CA ${first.ca} has an ASPA`,
    `nothing was changed; list its ASPAs, or say that it has none with the row "${first.ca},none,"`,
  );
}

async function prepareApply(context: BusyContext, name: string, path: string) {
  const { exitCode, dryRun } = context.options;
  if (exitCode && !dryRun)
    throw usageError('--exit-code needs --dry-run', 'nothing was done; add it, or leave out both');
  const krill = await chooseKrill(context, name);
  const bytes = await readList(path);
  context.busy('Checking the file');
  return { krill, bytes };
}
