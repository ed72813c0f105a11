import { type CaAudit, describeAudit, isSound } from '@krillmanager/core';
import { runAudit } from '../audit/run-audit.ts';
import type { Context } from '../run/context.ts';

/** Compares the ROAs that Krill has configured with those that relying parties can take. */
export async function auditCommand(context: Context): Promise<number> {
  const { machine, print } = context;
  machine.requireRoot('krillmanager audit');
  const { cas, summary } = await runAudit(context);
  const ok = cas.every(isSound);
  const total = describeAudit(summary, null);
  const mark = ok ? (summary.uncheckedSince === null ? '✓' : '!') : '✗';
  print({ ok, ...summary, cas }, [...cas.flatMap(linesOf), `${mark} ${total}\n`].join('\n'));
  return ok ? 0 : 1;
}

function linesOf({ handle, reasons, extra, pending, cannotSign, unchecked }: CaAudit): string[] {
  const isExtra = new Set(extra);
  return [
    ...reasons.flatMap(({ why, roas }) => [
      `✗ CA ${handle}: ${why}`,
      ...roas.map((roa) => `    ${isExtra.has(roa) ? 'extra  ' : 'missing'}  ${roa}`),
    ]),
    ...(cannotSign === null ? [] : [`✗ CA ${handle} publishes no new manifests: ${cannotSign}`]),
    ...(unchecked === null ? [] : [`! CA ${handle} is not checked: ${unchecked}`]),
    ...pending.slice(0, 10).map((roa) => `! CA ${handle}: the change of ${roa} is on its way`),
  ];
}
