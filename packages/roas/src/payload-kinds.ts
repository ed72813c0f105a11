/** What the commands do differently for ROAs and for ASPAs. All else is written once, for any `PayloadKind`. */
import { type Route, replacementTest } from '@krillmanager/audit/origin-validation';
import { aspaText } from '@krillmanager/audit/payload-text';
import { parseRoaText } from '@krillmanager/audit/roa-text';
import { usageError } from '@krillmanager/core';
import type { Annotation, KrillApi } from '@krillmanager/krill-api';
import { type CaAspa, customerKey, joinAspas, sortAspas } from './aspa.ts';
import { formatAspaCsv, parseAspaFile } from './aspa-file.ts';
import type { CaFile } from './ca-file.ts';
import { checkRoutes, type RouteEffect } from './check-routes.ts';
import { warnOfAspas } from './listed-aspas.ts';
import {
  type AspaStep,
  aspaUpdateOf,
  describeAspaStep,
  planAspas,
  warnOfProviders,
} from './plan-aspas.ts';
import { describeStep, type ObservedCas, planRoas, type RoaStep, updateOf } from './plan-roas.ts';
import type { ApplyTarget, Progress, RoaSource } from './ports.ts';
import { type Roa, roaText, sortRoas } from './roa.ts';
import { formatRoaCsv, parseRoaFile, type RoaFile } from './roa-file.ts';
import type { WantedPayloads } from './served-payloads.ts';

export interface OfCa {
  readonly ca: string;
}

export interface PayloadKind<Payload extends OfCa, Step extends OfCa> {
  readonly noun: WantedPayloads['noun'];
  readonly command: 'roas' | 'aspas';
  /** @throws UserError (usage) */
  readonly parse: (bytes: Uint8Array, onlyCa?: string) => CaFile<Payload>;
  readonly formatCsv: (payloads: readonly Payload[], emptyCas?: readonly string[]) => string;
  readonly sort: (payloads: readonly Payload[]) => readonly Payload[];
  readonly read: (
    source: Pick<RoaSource, 'roas' | 'aspas'>,
    ca: string,
  ) => Promise<readonly Payload[]>;
  /** What a row states, for comparing versions of a file: a ROA, or each provider of a customer. */
  readonly keysOf: (payload: Payload) => readonly string[];
  /** The parts of Krill's payloads that stay, because no version of the file has them. */
  readonly findUnlisted: (
    current: readonly Payload[],
    rows: readonly Payload[],
    listedKeys: ReadonlySet<string>,
  ) => readonly Payload[];
  /** What relying parties get for these rows, and the resource that each needs. */
  readonly publishedAs: (
    rows: readonly Payload[],
  ) => readonly { readonly ca: string; readonly text: string; readonly resource: string }[];
  readonly replacedBy: WantedPayloads['replacedBy'];
  /** @throws UserError if the file cannot be applied */
  readonly plan: (
    file: CaFile<Payload>,
    observed: ObservedCas<Payload>,
    target: ApplyTarget,
  ) => readonly Step[];
  /** The first line is the step's title. */
  readonly describe: (step: Step) => readonly string[];
  readonly review: (
    change: Change<Payload, Step>,
    target: ApplyTarget,
    progress: Progress,
  ) => Promise<{ readonly routeEffect: RouteEffect | null; readonly notes: readonly string[] }>;
  readonly update: (api: KrillApi, step: Step, annotation: Annotation) => Promise<unknown>;
}

interface Change<Payload, Step> {
  readonly file: CaFile<Payload>;
  readonly steps: readonly Step[];
  readonly observed: ObservedCas<Payload>;
  /** The CAs that publish in another repository. */
  readonly elsewhere: readonly string[];
  readonly ownRoutes: readonly Route[] | null;
}

const roaKey = (roa: Roa): string => `${roa.ca} ${roaText(roa)}`;

export const roaKind: PayloadKind<Roa, RoaStep> = {
  noun: 'ROA',
  command: 'roas',
  parse: parseRoaFile,
  formatCsv: formatRoaCsv,
  sort: sortRoas,
  read: (source, ca) => source.roas(ca),
  keysOf: (roa) => [roaKey(roa)],
  findUnlisted: (current, _rows, listedKeys) =>
    current.filter((roa) => !listedKeys.has(roaKey(roa))),
  publishedAs: (rows) =>
    rows.map((roa) => ({ ca: roa.ca, text: roaText(roa), resource: roa.prefix })),
  replacedBy: (added) => {
    const isReplaced = replacementTest(added.map(parseRoaText));
    return (removed) => isReplaced(parseRoaText(removed));
  },
  plan: (file, observed, target) => {
    const steps = planRoas(file, observed, target.remedies);
    const rowsByCa = Map.groupBy(file.rows, ({ ca }) => ca);
    for (const step of steps) {
      requireOneCall(step, target);
      target.requireReadable?.(step.ca, rowsByCa.get(step.ca) ?? []);
    }
    return steps;
  },
  describe: describeStep,
  review: async (change, target, progress) => {
    const { steps, observed, elsewhere } = change;
    const file: RoaFile = change.file;
    return {
      routeEffect: await checkRoutes(change, target, progress),
      notes: [
        ...(await target.warnOfOwnAddresses(steps.filter(({ ca }) => !elsewhere.includes(ca)))),
        ...(await warnOfAspas(file.aspas ?? [], observed, target)),
      ],
    };
  },
  update: (api, step, annotation) => api.updateRoas(step.ca, updateOf(step), annotation),
};

function requireOneCall(step: RoaStep, { maxCallBytes = Infinity }: ApplyTarget): void {
  const bytes = Buffer.byteLength(JSON.stringify(updateOf(step)));
  if (bytes <= maxCallBytes) return;
  throw usageError(
    `the change of CA ${step.ca} has ${bytes} bytes, and Krill takes ${maxCallBytes} in one call`,
    'nothing was changed; raise post_limit_api in krill.settings',
  );
}

const providerKey = (aspa: CaAspa, provider: number): string => `${customerKey(aspa)} ${provider}`;

export const aspaKind: PayloadKind<CaAspa, AspaStep> = {
  noun: 'ASPA',
  command: 'aspas',
  parse: parseAspaFile,
  formatCsv: formatAspaCsv,
  sort: sortAspas,
  read: (source, ca) => source.aspas(ca),
  keysOf: (aspa) => aspa.providers.map((provider) => providerKey(aspa, provider)),
  findUnlisted: (current, rows, listedKeys) => {
    const listedCustomers = new Set(rows.map(customerKey));
    return current.flatMap((aspa) => {
      const unlisted = aspa.providers.filter((each) => !listedKeys.has(providerKey(aspa, each)));
      // A removed ASPA goes as a whole. With only some providers, it would make the others' routes invalid.
      if (!listedCustomers.has(customerKey(aspa)))
        return unlisted.length === aspa.providers.length ? aspa : [];
      const providers = unlisted.filter((provider) => provider !== 0);
      return providers.length > 0 ? { ...aspa, providers } : [];
    });
  },
  publishedAs: (rows) =>
    joinAspas(rows).map(({ ca, customer, providers }) => ({
      ca,
      text: aspaText(customer, providers),
      resource: `AS${customer}`,
    })),
  replacedBy: (added) => {
    const customerOf = (text: string) => text.split(' ')[0];
    const customers = new Set(added.map(customerOf));
    return (removed) => customers.has(customerOf(removed));
  },
  plan: (file, observed, { remedies }) => planAspas(file, observed, remedies),
  describe: describeAspaStep,
  review: async ({ steps }) => ({ routeEffect: null, notes: steps.flatMap(warnOfProviders) }),
  update: (api, step, annotation) => api.updateAspas(step.ca, aspaUpdateOf(step), annotation),
};
