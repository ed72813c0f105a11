/*
 * One node compares the ROAs with BGP once an hour, and every node reports the result from the volume.
 *
 * Neither task raises a fault: the announcements come from outside, and anybody can forge one. For the
 * same reason, the note has no command that would authorise the route.
 */
import {
  comparesWithBgp,
  hourMs,
  listNames,
  messageOf,
  minuteMs,
  onVolume,
  parseOrNull,
  readableToAll,
  single,
} from '@krillmanager/core';
import type { Findings, NodeView, Task, TaskPorts } from '@krillmanager/tasks';
import { hasSettings, isRunning, settingsOf } from '@krillmanager/tasks';
import { checkRoutesJob } from '../jobs.ts';
import {
  isAmongRoutes,
  type RoutesCheck,
  type RoutesRecord,
  routesSchema,
  routeText,
} from '../routes-record.ts';

/** One check may be missed, and the next one may be slow. */
const outdatedAfterMs = 3 * hourMs;

const noCheck = (why: string): RoutesCheck => ({ invalid: [], notChecked: [{ ca: null, why }] });

const isCompared = (view: NodeView): boolean =>
  hasSettings(view) && comparesWithBgp(settingsOf(view)) && isRunning(view);

export function routeTasks({ files, clock, jobs }: TaskPorts): readonly Task[] {
  let record: RoutesRecord | null = null;

  const reportTask: Task = {
    name: 'routes-result',
    everyMs: 30_000,
    timeoutMs: hourMs,
    isNeeded: isCompared,
    run: async (view) => {
      // A read may fail while another node replaces the file. A volume that fails has its own fault.
      const text = view.volume && (await files.read(onVolume.routes).catch(() => null));
      record = parseOrNull(text, routesSchema) ?? record;
      if (record === null) return {};
      const isCurrent = Math.abs(clock.now() - record.atMs) < outdatedAfterMs;
      const check = isCurrent ? record : noCheck('no comparison has finished for three hours');
      return report(check, settingsOf(view).krill.ignoredRoutes ?? []);
    },
  };

  const checkTask: Task = {
    name: 'routes',
    runsOn: 'lowest-address',
    everyMs: hourMs,
    retryMs: hourMs,
    timeoutMs: hourMs,
    isNeeded: (view) => view.volume !== null && isCompared(view),
    // After a start, Krill first has to fetch its dump.
    firstAfterMs: 5 * minuteMs,
    doneAtMs: () => record?.atMs ?? null,
    run: async () => {
      const atMs = clock.now();
      const check = await jobs
        .run(checkRoutesJob, undefined)
        .catch((error: unknown) => noCheck(messageOf(error)));
      const invalid = [...check.invalid, ...carriedOverRoutes(record, check)];
      const text = JSON.stringify({ ...check, invalid, atMs });
      await files.write(onVolume.routes, text, readableToAll);
      return {};
    },
    explain: ({ error }) => ({ notes: uncheckedNotes(noCheck(messageOf(error))) }),
  };
  return [reportTask, checkTask];
}

/** Keeps the invalid routes of a CA for one failed check, as during a failover, so that their alert does not end. */
function carriedOverRoutes(former: RoutesCheck | null, check: RoutesCheck): RoutesCheck['invalid'] {
  const hasSkipped = ({ notChecked }: RoutesCheck, ca: string): boolean =>
    notChecked.some((each) => each.ca === null || each.ca === ca);
  return former?.invalid.filter(({ ca }) => hasSkipped(check, ca) && !hasSkipped(former, ca)) ?? [];
}

export const invalidRoutesMetric = (count: number | undefined) =>
  single(
    'invalid_routes',
    'Own routes in BGP that the ROAs make invalid. Absent instead of 0 if a CA is not checked.',
    count,
  );

function report(check: RoutesCheck, ignored: readonly string[]): Findings {
  const isIgnored = isAmongRoutes(ignored);
  const invalid = check.invalid.filter((route) => !isIgnored(route));
  const names = listNames(invalid.map((route) => `${routeText(route)} (CA ${route.ca})`));
  const note = `your ROAs make these routes invalid: ${names}. A hijacker can forge your AS as the origin, so first check that your routers announce them: see docs/runbooks/routes-invalid.md`;
  const isKnown = invalid.length > 0 || check.notChecked.length === 0;
  return {
    notes: [...(invalid.length > 0 ? [note] : []), ...uncheckedNotes(check)],
    metrics: [invalidRoutesMetric(isKnown ? invalid.length : undefined)],
  };
}

/** One note, however many CAs there are. It has the first one's reason. */
function uncheckedNotes({ notChecked }: RoutesCheck): readonly string[] {
  const [first] = notChecked;
  if (first === undefined) return [];
  const cas = listNames(notChecked.flatMap(({ ca }) => ca ?? []));
  return [`the routes${cas && ` of CA ${cas}`} in BGP are not checked: ${first.why}`];
}
