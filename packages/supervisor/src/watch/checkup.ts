import { type Fault, fault, type KrillCapabilities } from '@krillmanager/core';
import { type Issue, ifAnswered, type KrillApi } from '@krillmanager/krill-api';
import { actionsOf } from '../actions.ts';
import { type ExchangingKrill, type Wait, waitFinder } from '../exchanges/find-waits.ts';
import { leaveSession } from '../leave-session.ts';
import type { KrillPaths } from '../paths.ts';
import { lastingChecks, lateChecks } from '../policy.ts';
import type { Supervision } from '../supervision.ts';
import {
  isUnwritten,
  nothingWritten,
  notPublishing,
  type Publication,
  readPublication,
  waitingChanges,
} from './publication.ts';

interface CheckedKrill extends ExchangingKrill, Pick<Supervision, 'log'> {
  /** Krill has its own repository. */
  readonly publishes: boolean;
  readonly paths: Pick<KrillPaths, 'data' | 'actions' | 'pause'>;
  readonly can: Pick<KrillCapabilities, 'worksWhileWaiting'>;
  /** How long Krill may collect changes for one serial. */
  readonly delayMs: number;
}

/**
 * Checks a running Krill repeatedly. A finding's streak counts the consecutive checks that found it.
 * A failed exchange becomes a fault at `lastingChecks`; a silent server or an unpublished change
 * at `lateChecks`. `repair` acts on the same streaks.
 * @param startedMs when this Krill started, by the wall clock, which Krill's own times use
 * @returns a function that checks once, and gives the faults; null if Krill does not answer
 */
export function checkup(krill: CheckedKrill, startedMs: number) {
  const { api, publishes, paths, delayMs, can } = krill;
  const findWaits = waitFinder(krill);
  /** A reported wait stays reported after its timeout, when it has become an issue with the same key. */
  let reportedKeys: readonly string[] = [];
  let streaks: ReadonlyMap<string, number> = new Map();
  const streakOf = (key: string): number => streaks.get(key) ?? 0;

  const repair = async (unwritten: Publication | null, issueKeys: readonly string[]) => {
    if (unwritten !== null && isAbandoned(unwritten, streakOf(versionKey(unwritten)), startedMs))
      await ifAnswered(publishAgain(krill, unwritten, startedMs));
    // Krill repeats some failed exchanges only after hours.
    if (issueKeys.some((key) => streakOf(key) === lastingChecks / 2))
      for (const side of ['parent', 'repo'] as const) await ifAnswered(api.syncAll(side));
  };

  return async (): Promise<readonly Fault[] | null> => {
    // Waits first, then issues: a request that times out in between appears in at least one of them.
    const waits = await findWaits();
    const issues = await readIssues(api);
    const [blocker] = can.worksWhileWaiting ? [] : waits;
    const publication = publishes ? await readPublication(api, paths) : null;
    const unwrittenVersion = publication !== null && isUnwritten(publication) ? publication : null;
    const publishFaults = new Map([
      ...(publication === null
        ? []
        : await waitingChanges(paths, delayMs, blocker && blockedBy(blocker))),
      ...(unwrittenVersion === null ? [] : [unwrittenFault(unwrittenVersion)]),
    ]);
    const issueKeys = [...(issues?.keys() ?? [])];
    const findingKeys = [
      ...issueKeys,
      ...publishFaults.keys(),
      ...waits.map(({ task }) => task),
      versionKey(unwrittenVersion),
    ];
    streaks = new Map(findingKeys.map((key) => [key, streakOf(key) + 1]));
    await repair(unwrittenVersion, issueKeys);
    if (issues === null) return null;
    // `findWaits` reports a wait from its second check on, so its streak is one short.
    const silenceFaults = new Map(
      waits.filter(({ task }) => streakOf(task) + 1 >= lateChecks).map(silenceFault),
    );
    const lastingIssues = [...issues].filter(
      ([key]) => reportedKeys.includes(key) || streakOf(key) >= lastingChecks,
    );
    const exchanges = new Map([...lastingIssues, ...silenceFaults]);
    reportedKeys = [...exchanges.keys()];
    const overdueFaults = [...publishFaults].filter(([key]) => streakOf(key) >= lateChecks);
    return [...overdueFaults.map(([, each]) => each), ...exchanges.values()];
  };
}

/** The streak of an unwritten version begins anew when Krill records or writes another. */
const versionKey = (version: Publication | null): string => JSON.stringify(version);

/**
 * Makes Krill write its RRDP files, which it otherwise does only for a new object. There are three cases:
 * - No files, as after a restore: begin a new session. That is quick, while manifests of many CAs take too long.
 * - A CA publishes here: issue new manifests. They queue among Krill's tasks, so two tasks never write at once.
 * - No CA does, e.g. for lack of a parent: there is no manifest to issue, so rewrite the repository directly.
 */
async function publishAgain(
  krill: Pick<CheckedKrill, 'api' | 'log' | 'paths'>,
  { recorded, written }: Publication,
  startedMs: number,
): Promise<unknown> {
  actionsOf(krill).record(
    'republish',
    `Krill is at serial ${recorded.serial}, but its files are at serial ${written.serial}: publishing again`,
  );
  if (written.session !== nothingWritten.session) {
    const { publishers } = await krill.api.repositoryStats();
    const hasManifests = (await krill.api.cas()).some((ca) => publishers[ca]?.objects);
    return hasManifests ? krill.api.forcePublish() : krill.api.writeRepository();
  }
  const because = 'Krill has no RRDP files, as after a restore';
  return leaveSession(krill, { session: recorded.session, because, isOrdered: true, startedMs });
}

/**
 * Whether an unwritten version needs a repair. Krill never writes one that an earlier Krill recorded, so that is
 * repaired at the second check. Its own may take minutes to write, so it is repaired only every `lastingChecks`.
 */
const isAbandoned = ({ recordedMs }: Publication, checks: number, startedMs: number): boolean =>
  checks % lastingChecks === 0 || (checks === 2 && recordedMs < startedMs);

/** The key stays the same while no file is written, whatever Krill records meanwhile. */
const unwrittenFault = ({ recorded, written }: Publication): [string, Fault] => [
  `files ${written.session} ${written.serial}`,
  notPublishing(
    `Krill is at serial ${recorded.serial}, but its files on the volume stay at ${written.serial}`,
  ),
];

/** Some of the text comes from a third party's server. */
const maxMessageLength = 300;

/**
 * The parents and repositories with which the last exchange of Krill's CAs failed, and why; null if
 * Krill does not answer. The same fault keeps its key, whatever its message is.
 */
async function readIssues(api: KrillApi): Promise<ReadonlyMap<string, Fault> | null> {
  const cas = await ifAnswered(api.issues());
  if (cas === null) return null;
  return new Map(
    Object.entries(cas).flatMap(([ca, { repo_issue: repository, parent_issues: parents }]) => [
      ...(repository === null ? [] : [exchangeFault(ca, undefined, repository)]),
      ...parents.map(({ parent, issue }) => exchangeFault(ca, parent, issue)),
    ]),
  );
}

const otherSide = (parent: string | undefined): string =>
  parent === undefined ? 'its repository' : `its parent ${parent}`;

function exchangeFault(
  ca: string,
  parent: string | undefined,
  { msg }: Issue,
  remedy = 'see "krillc issues"',
): [string, Fault] {
  const what = `Krill's CA ${ca} has a problem with ${otherSide(parent)}`;
  return [what, fault('ca-exchange-fails', `${what}: ${msg.slice(0, maxMessageLength)}`, remedy)];
}

const askOperator = 'check the firewall and the proxy, and ask the operator of that server';

const silenceFault = ({ ca, parent, host }: Wait) =>
  exchangeFault(ca, parent, { msg: `${host} has not answered for over a minute` }, askOperator);

const blockedBy = ({ ca, parent, host }: Wait): Fault =>
  fault(
    'krill-not-publishing',
    `an unpatched Krill publishes nothing while its CA ${ca} waits for ${otherSide(parent)} at ${host}`,
    askOperator,
  );
