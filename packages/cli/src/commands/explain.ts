import { exitCodes, nearest, printable, usageError } from '@krillmanager/core';
import type { Runbook } from '../explain/read-runbooks.ts';
import { runbookListText, runbookText } from '../explain/runbook-text.ts';
import type { Context } from '../run/context.ts';
import { ownRelease } from '../run/own-release.ts';

/** Longer lines are hard to read. */
const maxColumns = 100;

/** Prints the runbook of a fault code or an alert, or lists all runbooks. */
export async function explainCommand({ machine, print }: Context, name?: string): Promise<number> {
  const runbooks = await machine.readRunbooks((await ownRelease(machine)).directory);
  const columns = Math.min(machine.stdout.columns || 80, maxColumns);
  if (name === undefined) {
    const entries = runbooks.map(({ markdown: _markdown, ...entry }) => entry);
    print({ runbooks: entries }, runbookListText(runbooks, columns));
  } else {
    const runbook = findRunbook(runbooks, name);
    print(runbook, runbookText(runbook, columns));
  }
  return exitCodes.ok;
}

/** The manual also names alerts without their prefix. */
const namesOf = ({ name, faults, alerts }: Runbook): readonly string[] => [
  ...faults,
  ...alerts.flatMap((alert) => [alert, alert.replace('KrillManager', '')]),
  name,
];

function findRunbook(runbooks: readonly Runbook[], name: string): Runbook {
  // `status` and the alerts print a code in brackets.
  const searchName = name.replace(/^\[(.*)\]$/, '$1').toLowerCase();
  const runbook = runbooks.find((each) =>
    namesOf(each).some((known) => known.toLowerCase() === searchName),
  );
  if (runbook !== undefined) return runbook;
  const suggestion = nearest(searchName, runbooks.flatMap(namesOf));
  throw usageError(
    `there is no fault code or alert "${printable(name)}"`,
    suggestion === null
      ? '"krillmanager explain" lists all. If a node with a later release reports it, run this command there'
      : `did you mean ${suggestion}?`,
  );
}
