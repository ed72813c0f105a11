// These commands also run without a release. So this file loads nothing that needs a node.
import { exitCodes, usageError } from '@krillmanager/core';
import { type Consent, consentOption, invalidConsent } from '@krillmanager/roas/consent';
import { readEarlierVersions } from '@krillmanager/roas/earlier-versions';
import {
  describeChange,
  formatHistoryCsv,
  parseSubject,
  replayCommands,
} from '@krillmanager/roas/history';
import { mapCas } from '@krillmanager/roas/map-cas';
import { aspaKind, type OfCa, type PayloadKind, roaKind } from '@krillmanager/roas/payload-kinds';
import { withNewAttempts } from '@krillmanager/roas/plan-again';
import type { ApplyTarget, RoaSource } from '@krillmanager/roas/ports';
import { readList } from '@krillmanager/roas/read-list';
import { parseRouteFile } from '@krillmanager/roas/route-file';
import { quoted } from '@krillmanager/roas/table';
import type { Options } from '../given-options.ts';
import { describeLogTime, parsePeriod } from '../parse-time.ts';
import { aboutFile } from '../roas/about-file.ts';
import { applyPlan, observeAndPlan } from '../roas/apply-plan.ts';
import { keepsMessages, shortenMessage } from '../roas/check-message.ts';
import { chooseKrill } from '../roas/choose-krill.ts';
import type { BusyContext } from '../roas/context.ts';

const exportCommand =
  <Payload extends OfCa, Step extends OfCa>(kind: PayloadKind<Payload, Step>) =>
  async (context: BusyContext): Promise<number> => {
    const byCa = await readCas(context, `${kind.command} export`, kind.read);
    const payloads = kind.sort(byCa.flatMap(({ found }) => found));
    const emptyCas = byCa.flatMap(({ ca, found }) => (found.length === 0 ? ca : [])).sort();
    context.print({ [kind.command]: payloads, emptyCas }, kind.formatCsv(payloads, emptyCas));
    return exitCodes.ok;
  };

/** @param word a prefix or an ASN */
export async function roasHistory(context: BusyContext, word?: string): Promise<number> {
  const { options, log } = context;
  const subject = parseSubject(word);
  const now = new Date(context.clock.now());
  const { since, until } = parsePeriod(options, now);
  for (const name of ['since', 'until'] as const)
    if (options[name] !== undefined) log(describeLogTime(`--${name}`, options[name], now));
  const isInPeriod = ({ at }: { readonly at: string }): boolean =>
    (since === null || Date.parse(at) >= Date.parse(since)) &&
    (until === null || Date.parse(at) < Date.parse(until));
  const byCa = await readCas(
    context,
    'roas history',
    async (source, ca) => replayCommands(ca, await source.commands(ca), subject).changes,
  );
  const changes = inOrderOfTime(byCa.flatMap(({ found }) => found)).filter(isInPeriod);
  context.print(
    { changes },
    options.csv ? formatHistoryCsv(changes) : changes.map(describeChange).join(''),
  );
  const period = (since ?? until) === null ? '' : ' in that period';
  if (changes.length === 0)
    log(`Krill's history has no change${word ? ` of ${word}` : ''}${period}.`);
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
) {
  const krill = await chooseKrill(context, name);
  const { ca: onlyCa } = krill;
  context.busy('Reading the CAs');
  const readAll = async (source: RoaSource) => {
    const cas = await source.cas();
    if (onlyCa !== undefined && !cas.includes(onlyCa))
      throw usageError(
        `there is no CA ${onlyCa}${krill.forLogin}`,
        'leave out --ca to see all CAs',
      );
    return mapCas(onlyCa === undefined ? cas : [onlyCa], async (ca) => ({
      ca,
      found: await read(source, ca),
    }));
  };
  return krill.read((source) => withNewAttempts(() => readAll(source), context));
}

/** Makes the CAs that a file names equal to it. */
const applyCommand =
  <Payload extends OfCa, Step extends OfCa>(kind: PayloadKind<Payload, Step>) =>
  async (context: BusyContext, path = ''): Promise<number> => {
    const { exitCode, dryRun, base, routes } = context.options;
    if (exitCode && !dryRun)
      throw usageError(
        '--exit-code needs --dry-run',
        'nothing was done; add it, or leave out both',
      );
    if ([path, routes, ...(base ?? [])].filter((each) => each === '-').length > 1)
      throw usageError('only one file can be standard input', 'nothing was done; name the others');
    const consent = consentIn(context.options);
    const krill = await chooseKrill(context, `${kind.command} apply`);
    const bytes = await readList(path);
    context.busy('Checking the file');
    const order = {
      file: kind.parse(bytes, krill.ca),
      onlyCa: krill.ca,
      earlier: base === undefined ? null : await readBases(kind, base, krill.ca),
      ownRoutes:
        routes === undefined
          ? null
          : await aboutFile(`--routes ${routes}`, async () =>
              parseRouteFile(await readList(routes)),
            ),
    };
    const apply = async (target: ApplyTarget): Promise<number> => {
      const message = await checkMessage(context, target);
      const plan = await observeAndPlan(context, target, kind, order);
      return applyPlan(context, target, kind, plan, {
        message,
        consent,
        howToConsent: (missing) => `add ${missing.map(consentOption).join(' ')}`,
      });
    };
    return krill.change(apply, { isDryRun: dryRun === true });
  };

/** A dry run checks --message, too, so that a merge request fails early. */
async function checkMessage(context: BusyContext, target: ApplyTarget) {
  const { message } = context.options;
  if (message === undefined) return undefined;
  if (await keepsMessages(context, target)) return shortenMessage(message, context.log);
  throw usageError(
    '--message needs a Krill with the patch "authors", and this one lacks it',
    'nothing was changed; leave out --message, and use the column "comment" for a ROA',
  );
}

function consentIn({ allowInvalid = [], allowRemoval }: Options): readonly Consent[] {
  const routes = allowInvalid.map((text) => {
    const consent = invalidConsent(text);
    if (consent !== null) return consent;
    throw usageError(
      `--allow-invalid ${quoted(text)} is not a route`,
      "nothing was done; give the option once for each route, as in --allow-invalid '192.0.2.0/24 from AS64496'",
    );
  });
  return allowRemoval ? [...routes, { name: 'allow-removal' }] : routes;
}

function readBases<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  paths: readonly string[],
  onlyCa: string | undefined,
) {
  const versions = async function* () {
    // An empty one lists nothing, so nothing is removed.
    for (const path of paths) yield await readList(path, { mayBeEmpty: true });
  };
  return aboutFile('--base', () =>
    readEarlierVersions(kind, versions(), onlyCa, (error) => {
      throw error;
    }),
  );
}

export const roasExport = exportCommand(roaKind);
export const aspasExport = exportCommand(aspaKind);
export const roasApply = applyCommand(roaKind);
export const aspasApply = applyCommand(aspaKind);
