import { z } from 'zod';
import { field, type Stored } from '../base/record-schema.ts';

/**
 * Reads the report of a container. Unlike a stored record, it keeps no unknown field, because the
 * agent passes it on as its own. It returns null if the report has another form.
 */
function reportOf<T>(make: () => z.ZodType<T>): (value: unknown) => Stored<T> | null {
  let schema: z.ZodType | undefined;
  return (value) => {
    schema ??= make();
    return (schema.safeParse(value).data ?? null) as Stored<T> | null;
  };
}

/** A part that another release writes in another form counts as absent. */
const optionalPart = <T>(schema: z.ZodType<T>) => schema.optional().catch(undefined);
const count = () => z.int().nonnegative();
/** A code is printed, and becomes the label of a metric. */
const code = () => field.text.regex(/^[a-z\d-]{1,60}$/);

/** krillsync's `held.json`. */
export const parseHeldUpdate = reportOf(() =>
  field.object({
    session: field.text,
    serial: count(),
    of: count(),
    removed: count(),
    points: field.texts,
    losses: optionalPart(field.list({ what: field.text, lost: count(), of: count() })),
    since: optionalPart(field.text),
    endsAt: optionalPart(field.text),
  }),
);

/** From krillsync's `health.json`. */
export const parseServedRanges = reportOf(() =>
  field.object({
    servedRanges: optionalPart(field.list({ session: field.text, from: count(), to: count() })),
  }),
);

export const parseKrillRefusal = reportOf(() =>
  field.object({
    code: optionalPart(code()),
    because: field.text,
    todo: field.text,
    startOver: field.flag.catch(false),
    waits: optionalPart(z.literal(true)),
    atMs: field.number,
  }),
);

/** What the other reports of Krill's supervisor may have. */
export type SupervisorReport = NonNullable<ReturnType<typeof parseSupervisorReport>>;
export const parseSupervisorReport = reportOf(() =>
  field.object({
    faults: optionalPart(field.list({ code: code(), what: field.text, todo: field.text })),
    /** The same as texts. The supervisor of 1.0.0 writes only these. */
    problems: optionalPart(field.texts),
    notes: optionalPart(field.texts),
    damage: optionalPart(field.text),
    /** The progress of a start. */
    done: optionalPart(field.text),
    /** Krill's own CA, and what it lacks. */
    handle: optionalPart(field.text),
    lacks: optionalPart(field.text),
    /** In their place, for a repository alone. */
    publishers: optionalPart(count()),
  }),
);

/** An automatic action of Krill's supervisor. The numbers rise until the node boots. */
export type SupervisorAction = NonNullable<
  ReturnType<typeof parseSupervisorActions>
>['actions'][number];
export const parseSupervisorActions = reportOf(() =>
  field.object({
    actions: field.list({ number: count(), atMs: count(), code: code(), text: field.text }),
  }),
);
