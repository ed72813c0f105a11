import { runAudit } from '@krillmanager/audit/run-audit';
import {
  type AuditDifference,
  type CaAudit,
  describeAudit,
  describeKeys,
  differencesIn,
  exitCodes,
  isSound,
  type KrillKey,
  knownRemedy,
  missingKeyRemedy,
} from '@krillmanager/core';
import { loadSettings } from '@krillmanager/host';
import { noteOwnAddresses } from '@krillmanager/roas/node-target';
import type { Context } from '../run/context.ts';

/** Compares what Krill has configured with what relying parties accept. What could not be checked is a failure, too. */
export async function auditCommand(context: Context): Promise<number> {
  const { machine, print } = context;
  machine.requireRoot('krillmanager audit');
  const { cas, summary, missingKeys } = await runAudit(context);
  const ok = cas.every(isSound) && missingKeys.length === 0;
  const lines = [
    ...differencesIn(cas).flatMap(differenceLines),
    ...cas.flatMap(caLines),
    ...(summary.uncheckedSince === null ? [] : [`  ${uncheckedRemedy}`]),
    ...keyLines(missingKeys),
  ];
  const mark = ok ? (lines.length === 0 ? '✓' : '!') : '✗';
  const notes = await noteOwnAddresses(machine, await loadSettings(machine.local));
  print(
    { ok, ...summary, cas, missingKeys, notes },
    [
      ...lines,
      ...notes.map((note) => `! ${note}`),
      `${mark} ${describeAudit(summary, null)}\n`,
    ].join('\n'),
  );
  return ok ? exitCodes.ok : exitCodes.failed;
}

const uncheckedRemedy =
  'the nodes need outgoing rsync, on TCP port 873. For other causes, run "krillmanager explain roas-unchecked"';

const keyLines = (missingKeys: readonly KrillKey[]): string[] => [
  ...missingKeys.map((key) => `✗ Krill has no intact file for ${describeKeys([key])}`),
  ...(missingKeys.length > 0 ? [`  ${missingKeyRemedy}`] : []),
];

function differenceLines(difference: AuditDifference): string[] {
  const { ca, why, missing, extra } = difference;
  const remedy = knownRemedy(difference);
  return [
    `✗ CA ${ca.handle}: ${why}`,
    ...missing.map((payload) => `    missing  ${payload}`),
    ...extra.map((payload) => `    extra    ${payload}`),
    ...(remedy === null ? [] : [`  ${remedy}`]),
  ];
}

function caLines(ca: CaAudit): string[] {
  const { handle, cannotSign, unchecked } = ca;
  const pending = [ca, ca.aspas, ca.routerKeys].flatMap((each) => each.pending);
  return [
    ...(cannotSign === null ? [] : [`✗ CA ${handle} publishes no new manifests: ${cannotSign}`]),
    ...(unchecked === null ? [] : [`✗ CA ${handle} is not checked: ${unchecked}`]),
    ...pending
      .slice(0, 10)
      .map((each) => `! CA ${handle}: a change that concerns ${each} is on its way`),
  ];
}
