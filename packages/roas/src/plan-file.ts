/** Observes Krill and the repository, and plans a file of ROAs or ASPAs. It changes nothing. */
import type { Route } from '@krillmanager/audit/origin-validation';
import { rethrowAs, UserError } from '@krillmanager/core';
import type { CaFile } from './ca-file.ts';
import { warnOfInvalidRoutes } from './check-routes.ts';
import { chooseCas, type FileScope } from './choose-cas.ts';
import { mapCas } from './map-cas.ts';
import type { OfCa, PayloadKind } from './payload-kinds.ts';
import { holdsOf, type ObservedCas } from './plan-roas.ts';
import type { ApplyTarget, Progress } from './ports.ts';
import { compareServed, type WantedPayloads } from './served-payloads.ts';

export interface FileOrder<Payload> extends FileScope<Payload> {
  readonly ownRoutes: readonly Route[] | null;
}

export type FilePlan<Payload extends OfCa, Step extends OfCa> = Awaited<
  ReturnType<typeof planFile<Payload, Step>>
>;

/** @throws UserError */
export async function planFile<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  order: FileOrder<Payload>,
  target: ApplyTarget,
  progress: Progress,
) {
  const { noun } = kind;
  const explainFailure = (what: string) => (error: unknown) =>
    error instanceof UserError
      ? Promise.reject(error)
      : rethrowAs(what, target.remedies.silentKrill)(error);
  progress.busy(`Reading Krill's ${noun}s`);
  const { infos, observed, formerCas } = await observe(kind, order, target).catch(
    explainFailure('cannot ask Krill for its CAs'),
  );
  const unlisted = findUnlisted(kind, order, observed);
  const file: CaFile<Payload> = {
    ...order.file,
    cas: new Map([...[...observed.keys()].map((ca) => [ca, 0] as const), ...order.file.cas]),
    rows: [...order.file.rows, ...unlisted.map((payload) => ({ ...payload, line: 0 }))],
  };
  const steps = kind.plan(file, observed, target);

  progress.busy('Reading the repository');
  const rows = kind.publishedAs(file.rows).map(({ ca, text, resource }) => ({
    ca,
    text,
    hasResource: observed.get(ca)?.holds(resource) === true,
  }));
  const wanted: WantedPayloads = {
    noun,
    cas: infos,
    rows,
    current: (ca) => kind.publishedAs(observed.get(ca)?.current ?? []).map(({ text }) => text),
    replacedBy: kind.replacedBy,
  };
  const served = compareServed(wanted, await target.readServed(infos), target.hold);

  progress.busy('Checking the effect');
  const change = { file, steps, observed, elsewhere: served.elsewhere, ownRoutes: order.ownRoutes };
  const { routeEffect, notes } = await kind
    .review(change, target, progress)
    .catch(explainFailure('cannot check the effect of the change'));
  // A CA that has left the file is no longer its business, once the file's own rows are gone.
  const isListedCa = ({ ca }: OfCa): boolean => !formerCas.has(ca);
  return {
    ...served,
    /** With rows for what is `unlisted`. */
    file,
    observed,
    steps,
    wanted,
    routeEffect,
    notes: [...notes, ...(routeEffect ? warnOfInvalidRoutes(routeEffect) : [])],
    /** The CAs that lose payloads although they have no row any more. */
    formerCas: steps.map(({ ca }) => ca).filter((ca) => formerCas.has(ca)),
    /** What Krill keeps although no version of the file has it. */
    unlisted: kind.sort(unlisted.filter(isListedCa)),
    /** What Krill has, but cannot publish: the parent has taken the resource back. */
    unpublished: rows
      .filter((row) => !row.hasResource && isListedCa(row))
      .map(({ ca, text }) => ({ ca, text })),
  };
}

async function observe<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  scope: FileScope<Payload>,
  target: ApplyTarget,
) {
  const { cas, formerCas } = await chooseCas(kind, scope, target);
  const observations = await mapCas(cas, async (ca) => {
    const [info, current] = await Promise.all([target.api.ca(ca), kind.read(target, ca)]);
    return { ca, info, current };
  });
  const observed: ObservedCas<Payload> = new Map(
    observations.map(({ ca, info, current }) => [ca, { current, holds: holdsOf(info) }]),
  );
  return { formerCas, observed, infos: new Map(observations.map(({ ca, info }) => [ca, info])) };
}

function findUnlisted<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  { file, earlier }: FileScope<Payload>,
  observed: ObservedCas<Payload>,
): readonly Payload[] {
  if (earlier === null) return [];
  const current = [...observed.values()].flatMap((ca) => ca.current);
  return kind.findUnlisted(
    current,
    file.rows,
    earlier.keys.union(new Set(file.rows.flatMap(kind.keysOf))),
  );
}
