/**
 * The three jobs of a pipeline. Each is `roas apply` and `aspas apply` for the files in git, with their earlier versions as the base.
 *
 * Invariant: all jobs take the same path, so `check` fails for whatever `apply` would refuse. A failure of one file never
 * keeps the other from being applied.
 */
import { exitCodes, UserError, usageError } from '@krillmanager/core';
import type { CaFile } from '@krillmanager/roas/ca-file';
import { describeUnchecked } from '@krillmanager/roas/check-routes';
import { readEarlierVersions } from '@krillmanager/roas/earlier-versions';
import { aspaKind, type OfCa, type PayloadKind, roaKind } from '@krillmanager/roas/payload-kinds';
import { findAppliedVersion } from '@krillmanager/roas/pipeline/applied-version';
import { consentLine, ignoredCasIn, pendingConsent } from '@krillmanager/roas/pipeline/file-lines';
import { openRevision, type Revision } from '@krillmanager/roas/pipeline/git-history';
import { readOwnRoutes } from '@krillmanager/roas/pipeline/own-routes';
import type { FilePlan } from '@krillmanager/roas/plan-file';
import type { ApplyTarget } from '@krillmanager/roas/ports';

import { errorResult, errorText } from '../render/report-error.ts';
import { allWritten } from '../render/write-text.ts';
import { aboutFile } from '../roas/about-file.ts';
import { applyPlan, observeAndPlan } from '../roas/apply-plan.ts';
import { keepsMessages, shortenMessage } from '../roas/check-message.ts';
import { chooseKrill } from '../roas/choose-krill.ts';
import type { BusyContext } from '../roas/context.ts';

const jobOptions = {
  check: { dryRun: true },
  apply: {},
  drift: { dryRun: true, exitCode: true },
} as const;

const routesPath = 'routes.csv';
const pathOf = ({ command }: { readonly command: string }): string => `${command}.csv`;

interface Job {
  readonly context: BusyContext;
  readonly target: ApplyTarget;
  readonly revision: Revision;
  readonly onlyCa: string | undefined;
  /** The CAs of both files. */
  readonly cas: ReadonlySet<string>;
}

interface Outcome {
  readonly path: string;
  readonly code: number;
  /** What `apply --json` prints for the file. */
  readonly result: unknown;
  readonly unchecked: string;
}

export const pipelineCommand =
  (name: keyof typeof jobOptions) =>
  async (given: BusyContext): Promise<number> => {
    const context: BusyContext = { ...given, options: { ...given.options, ...jobOptions[name] } };
    const krill = await chooseKrill(context, `pipeline ${name}`);
    const run = async (target: ApplyTarget): Promise<number> => {
      for (;;) {
        try {
          return await runJob(context, target, krill.ca, name === 'check');
        } catch (error) {
          if (!(error instanceof NewerCommit)) throw error;
          context.log('The branch has a newer commit by now.');
        }
      }
    };
    return krill.change(run, { isDryRun: context.options.dryRun === true });
  };

/** Another job may have applied that commit before this one has read Krill. */
class NewerCommit extends Error {}

async function runJob(
  context: BusyContext,
  target: ApplyTarget,
  onlyCa: string | undefined,
  withMerge: boolean,
): Promise<number> {
  context.busy('Fetching the branch');
  const revision = await openRevision(context.options.branch, withMerge);
  context.log(`The files are those of ${revision.title}.`);
  const [roas, aspas] = [openFile(roaKind, revision, onlyCa), openFile(aspaKind, revision, onlyCa)];
  const files = await Promise.allSettled([roas, aspas]);
  const cas = new Set(
    files.flatMap((each) => (each.status === 'fulfilled' ? [...each.value.file.cas.keys()] : [])),
  );
  const job = { context, target, revision, onlyCa, cas };
  return conclude(context, [
    await runFile(job, roaKind, roas),
    await runFile(job, aspaKind, aspas),
  ]);
}

async function openFile<Payload extends OfCa, Step extends OfCa>(
  kind: PayloadKind<Payload, Step>,
  revision: Revision,
  onlyCa: string | undefined,
): Promise<{ readonly bytes: Uint8Array; readonly file: CaFile<Payload> }> {
  const path = pathOf(kind);
  const bytes = await revision.read(path);
  if (bytes?.length) return { bytes, file: kind.parse(bytes, onlyCa) };
  throw usageError(
    `git has no ${path} in this directory, or an empty one`,
    `nothing was changed; run "krillmanager ${kind.command} export >${path}", and commit it`,
  );
}

async function runFile<Payload extends OfCa, Step extends OfCa>(
  job: Job,
  kind: PayloadKind<Payload, Step>,
  opened: ReturnType<typeof openFile<Payload, Step>>,
): Promise<Outcome> {
  const { context, target, revision, onlyCa } = job;
  const path = pathOf(kind);
  let result: unknown = null;
  let unchecked = '';
  const print: BusyContext['print'] = (fileResult, text) => {
    result = fileResult;
    if (!context.options.json) context.print(fileResult, text);
  };
  print(null, `\n${path}:\n`);
  try {
    const { bytes, file } = await opened;
    const plan = await planWithHistory(job, kind, bytes, file);
    const isChange = plan.steps.length > 0 && !context.options.dryRun;
    if (isChange && !(await revision.isNewest())) throw new NewerCommit();
    unchecked = plan.routeEffect === null ? '' : describeUnchecked(plan.routeEffect);
    const versions = revision.branchVersions(path);
    const applied = await findAppliedVersion(
      kind,
      { bytes, onlyCa },
      versions,
      appliedKeys(kind, plan),
    );
    const code = await applyPlan({ ...context, print }, target, kind, plan, {
      message: isChange ? await commitMessage(job, path, applied.pendingCount) : undefined,
      consent: pendingConsent(bytes, applied.bytes),
      howToConsent: (missing) =>
        `add this to ${path}, also if an earlier change has left the same line there:\n${missing.map(consentLine).join('\n')}`,
    });
    return { path, code, result, unchecked };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    // In a job's log, the error must not overtake a long plan.
    await allWritten();
    context.log(errorText(error).trimEnd());
    return { path, code: error.exitCode, result: errorResult(error), unchecked };
  }
}

async function planWithHistory<Payload extends OfCa, Step extends OfCa>(
  { context, target, revision, onlyCa, cas }: Job,
  kind: PayloadKind<Payload, Step>,
  bytes: Uint8Array,
  file: CaFile<Payload>,
): Promise<FilePlan<Payload, Step>> {
  const path = pathOf(kind);
  const ownRoutes = kind.noun === 'ROA' ? await ownRoutesOf(revision) : null;
  context.log(`Reading the history of ${path}.`);
  // A version that no job could read was never applied.
  const history = await readEarlierVersions(
    kind,
    revision.allVersions(path),
    onlyCa,
    () => undefined,
  );
  const earlier = { ...history, cas: history.cas.difference(ignoredCasIn(bytes)) };
  const plan = await observeAndPlan(context, target, kind, {
    file,
    onlyCa,
    earlier,
    ownRoutes,
    otherCas: cas,
  });
  const handOverNotes = plan.formerCas.map(
    (ca) =>
      `CA ${ca} has no row any more. If another pipeline has taken it over, add the line "# ignore-ca ${ca}" to ${path}`,
  );
  return { ...plan, notes: [...plan.notes, ...handOverNotes] };
}

const ownRoutesOf = (revision: Revision) =>
  aboutFile(routesPath, async () =>
    readOwnRoutes(
      await revision.read(routesPath),
      await revision.readBefore(routesPath, pathOf(roaKind)),
    ),
  );

function appliedKeys<Payload extends OfCa, Step extends OfCa>(
  { keysOf }: PayloadKind<Payload, Step>,
  { observed, unlisted }: FilePlan<Payload, Step>,
): ReadonlySet<string> {
  const currentKeys = [...observed.values()].flatMap(({ current }) => current.flatMap(keysOf));
  return new Set(currentKeys).difference(new Set(unlisted.flatMap(keysOf)));
}

async function commitMessage(
  { context, target, revision }: Job,
  path: string,
  commitCount: number,
) {
  if (await keepsMessages(context, target))
    return shortenMessage(await revision.lastChanges(path, commitCount), context.log);
  context.log('! this Krill lacks the patch "authors", so its history does not name the commit');
  return undefined;
}

/** The job's last line. Its exit code is that of the first file that has failed. */
function conclude({ print }: BusyContext, [roas, aspas]: readonly [Outcome, Outcome]): number {
  const exitCode = roas.code || aspas.code;
  const verdictOf = ({ path, code }: Outcome): string => {
    if (code === exitCodes.ok) return `${path} has passed.`;
    const isDifferent = code === exitCodes.differs || code === exitCodes.notConverged;
    return isDifferent ? `${path} differs from what Krill publishes.` : `${path} has failed.`;
  };
  const ok = exitCode === exitCodes.ok;
  const lastLine = `${ok ? '✓' : '✗'} ${verdictOf(roas)} ${verdictOf(aspas)} ${roas.unchecked}`;
  print({ ok, exitCode, roas: roas.result, aspas: aspas.result }, `\n${lastLine.trim()}\n`);
  return exitCode;
}
