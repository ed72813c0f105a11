// A validator's JSON also has ASPAs. `roas apply` does not apply them, so it names those that would be lost.
import type { AspaDefinition as Aspa } from '@krillmanager/krill-api';
import { asnsText } from './aspa.ts';
import type { ObservedCas } from './plan-roas.ts';
import type { ApplyTarget } from './ports.ts';

/** One warning for each ASPA that belongs to one of these CAs, unless the CA has it already. */
export async function warnOfAspas(
  aspas: readonly Aspa[],
  observed: ObservedCas,
  target: Pick<ApplyTarget, 'aspas' | 'remedies'>,
): Promise<readonly string[]> {
  if (aspas.length === 0) return [];
  const warnings: string[] = [];
  for (const [ca, { holds }] of observed) {
    const current = new Map(
      (await target.aspas(ca)).map(({ customer, providers }) => [customer, new Set(providers)]),
    );
    for (const { customer, providers } of aspas.filter((each) => holds(`AS${each.customer}`))) {
      // An AS without providers has only AS0.
      const wanted = new Set(providers.length > 0 ? providers : [0]);
      if (current.get(customer)?.symmetricDifference(wanted).size === 0) continue;
      const aspa = `AS${customer} => ${asnsText([...wanted])}`;
      warnings.push(
        `the file's ASPA for AS${customer} is not applied. To publish it, ${target.remedies.unappliedAspa(ca, aspa)}`,
      );
    }
  }
  return warnings;
}
