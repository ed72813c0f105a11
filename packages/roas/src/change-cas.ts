/** What `apply` does differently for ROAs and for ASPAs. The dialogue in `cli` is the same for both. */
import { aspaText } from '@krillmanager/audit/payload-text';
import { coveringPrefixes, rethrowAs, usageError } from '@krillmanager/core';
import type { Annotation } from '@krillmanager/krill-api';
import type { CaAspa } from './aspa.ts';
import type { AspaFile } from './aspa-file.ts';
import { type BgpCheck, checkBgp, describeBgp, notChecked } from './check-bgp.ts';
import { warnOfAspas } from './listed-aspas.ts';
import { mapCas } from './map-cas.ts';
import {
  type AspaStep,
  aspaUpdateOf,
  describeAspaStep,
  planAspas,
  warnOfProviders,
} from './plan-aspas.ts';
import {
  describeStep,
  holdsOf,
  type ObservedCas,
  planRoas,
  type RoaStep,
  updateOf,
} from './plan-roas.ts';
import type { ApplyTarget } from './ports.ts';
import { parseRoaText, type Roa, roaText } from './roa.ts';
import type { RoaFile } from './roa-rows.ts';
import type { WantedPayloads } from './served-payloads.ts';

/** A file of payloads (ROAs or ASPAs), and the steps that make each of its CAs equal to it. */
export interface FileChange<Payload, Step extends { readonly ca: string }> {
  readonly noun: WantedPayloads['noun'];
  /** The CAs that the file names. */
  readonly cas: ReadonlySet<string>;
  readonly commentLines: readonly number[];
  readonly read: (ca: string) => Promise<readonly Payload[]>;
  /** @throws UserError if the file cannot be applied */
  readonly plan: (observed: ObservedCas<Payload>) => readonly Step[];
  readonly wanted: (observed: ObservedCas<Payload>) => Omit<WantedPayloads, 'noun' | 'cas'>;
  /** The first line is the step's title. */
  readonly describe: (step: Step) => readonly string[];
  /** @param elsewhere the CAs that publish in another repository @returns more fields and lines of the plan */
  readonly review: (
    steps: readonly Step[],
    observed: ObservedCas<Payload>,
    elsewhere: readonly string[],
  ) => Promise<{ fields: object; lines: readonly string[]; notes: readonly string[] }>;
  readonly update: (step: Step, annotation: Annotation) => Promise<unknown>;
}

/** Reads the resources and the current payloads of the file's CAs. A CA that Krill lacks is left out. */
export async function observeCas<Payload>(
  { api, remedies }: ApplyTarget,
  { cas: named, read }: Pick<FileChange<Payload, never>, 'cas' | 'read'>,
) {
  const explainSilence = rethrowAs('cannot ask Krill for its CAs', remedies.silentKrill);
  const cas = named.intersection(new Set(await api.cas().catch(explainSilence)));
  const observations = await mapCas(cas, async (ca) => {
    const [info, current] = await Promise.all([api.ca(ca).catch(explainSilence), read(ca)]);
    return { ca, info, current };
  });
  return {
    infos: new Map(observations.map(({ ca, info }) => [ca, info])),
    observed: new Map(
      observations.map(({ ca, info, current }) => [ca, { current, holds: holdsOf(info) }]),
    ),
  };
}

export function roaChange(target: ApplyTarget, file: RoaFile): FileChange<Roa, RoaStep> {
  const rowsByCa = Map.groupBy(file.rows, ({ ca }) => ca);
  return {
    noun: 'ROA',
    cas: new Set(rowsByCa.keys()),
    commentLines: file.commentLines,
    read: target.roas,
    plan: (observed) => {
      const steps = planRoas(file, observed, target.remedies);
      for (const step of steps) {
        requireOneCall(step, target);
        target.requireReadable?.(step.ca, rowsByCa.get(step.ca) ?? []);
      }
      return steps;
    },
    wanted: (observed) => ({
      rows: file.rows.map((roa) => ({
        ca: roa.ca,
        text: roaText(roa),
        hasResource: () => observed.get(roa.ca)?.holds(roa.prefix) === true,
      })),
      current: (ca) => observed.get(ca)?.current.map(roaText) ?? [],
      replacedBy: (added) => {
        const covering = coveringPrefixes(added.map(parseRoaText));
        return (removed) => covering(parseRoaText(removed).prefix).length > 0;
      },
    }),
    describe: describeStep,
    review: async (steps, observed, elsewhere) => {
      const bgp = await checkRoutes(target, steps, observed);
      return {
        fields: { bgp },
        lines: bgp.flatMap((each) =>
          describeBgp(each).map((line) => `BGP, CA ${each.ca}: ${line}`),
        ),
        notes: [
          ...(await target.warnOfOwnAddresses(steps.filter(({ ca }) => !elsewhere.includes(ca)))),
          ...(await warnOfAspas(file.aspas ?? [], observed, target)),
        ],
      };
    },
    update: (step, annotation) => target.api.updateRoas(step.ca, updateOf(step), annotation),
  };
}

export function aspaChange(target: ApplyTarget, file: AspaFile): FileChange<CaAspa, AspaStep> {
  const textOf = ({ customer, providers }: CaAspa): string => aspaText(customer, providers);
  const customerOf = (text: string) => text.split(' ')[0];
  return {
    noun: 'ASPA',
    cas: new Set(file.cas.keys()),
    commentLines: file.commentLines,
    read: target.aspas,
    plan: (observed) => planAspas(file, observed, target.remedies),
    wanted: (observed) => ({
      rows: file.aspas.map((aspa) => ({
        ca: aspa.ca,
        text: textOf(aspa),
        hasResource: () => observed.get(aspa.ca)?.holds(`AS${aspa.customer}`) === true,
      })),
      current: (ca) => observed.get(ca)?.current.map(textOf) ?? [],
      replacedBy: (added) => {
        const customers = new Set(added.map(customerOf));
        return (removed) => customers.has(customerOf(removed));
      },
    }),
    describe: describeAspaStep,
    review: async (steps) => ({ fields: {}, lines: [], notes: steps.flatMap(warnOfProviders) }),
    update: (step, annotation) => target.api.updateAspas(step.ca, aspaUpdateOf(step), annotation),
  };
}

function requireOneCall(step: RoaStep, { maxCallBytes = Infinity }: ApplyTarget): void {
  const bytes = Buffer.byteLength(JSON.stringify(updateOf(step)));
  if (bytes <= maxCallBytes) return;
  throw usageError(
    `the change of CA ${step.ca} has ${bytes} bytes, and Krill takes ${maxCallBytes} in one call`,
    'nothing was changed; raise post_limit_api in krill.settings',
  );
}

async function checkRoutes(target: ApplyTarget, steps: readonly RoaStep[], observed: ObservedCas) {
  const checks: (BgpCheck & { readonly ca: string })[] = [];
  for (const step of steps) {
    const ca = observed.get(step.ca);
    if (ca === undefined || step.added.length + step.removed.length === 0) continue;
    const check = target.comparesWithBgp
      ? await checkBgp(step, ca, target.api)
      : notChecked('krill.bgp is off');
    checks.push({ ca: step.ca, ...check });
  }
  return checks;
}
