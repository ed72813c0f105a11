import { field, type RecordSchema, recordOf } from '../base/record-schema.ts';
import { otherFault } from '../faults/fault.ts';
import { holdFields } from '../status/held-update.ts';
import { krillRefusalSchema } from '../status/node-status.ts';

/**
 * Reads the report of a container. Unlike a stored record, it keeps no unknown field, because the
 * agent passes it on as its own. It returns null if the report has another form.
 */
const reportOf =
  <T>(schema: RecordSchema<T>) =>
  (value: unknown): T | null =>
    schema.zod().safeParse(value).data ?? null;

const count = () => field.number.int().nonnegative();
/** A code is printed, and becomes the label of a metric. */
const code = () => field.text.regex(/^[a-z\d-]{1,60}$/);

/** krillsync's `held.json`. */
export const parseHeldUpdate = reportOf(recordOf(holdFields));

/** From krillsync's `health.json`. */
export const parseServedRanges = reportOf(
  recordOf(() => ({
    servedRanges: field.orUnknown(field.list({ session: field.text, from: count(), to: count() })),
  })),
);

export const parseKrillRefusal = reportOf(krillRefusalSchema);

/** What the other reports of Krill's supervisor may have. */
export type SupervisorReport = NonNullable<ReturnType<typeof parseSupervisorReport>>;
export const parseSupervisorReport = reportOf(
  recordOf(() => ({
    faults: field
      .list({ code: code(), what: field.text, todo: field.text })
      .optional()
      .catch([otherFault("Krill's supervisor reports a fault in an unknown form")]),
    notes: field.orUnknown(field.texts),
    damage: field.orUnknown(field.text),
    /** The progress of a start. */
    done: field.orUnknown(field.text),
    /** Krill's own CA, and what it lacks. */
    handle: field.orUnknown(field.text),
    lacks: field.orUnknown(field.text),
    /** In their place, for a repository alone. */
    publishers: field.orUnknown(count()),
  })),
);

/** An automatic action of Krill's supervisor. The numbers rise until the node boots. */
export type SupervisorAction = NonNullable<
  ReturnType<typeof parseSupervisorActions>
>['actions'][number];
export const parseSupervisorActions = reportOf(
  recordOf(() => ({
    actions: field.list({ number: count(), atMs: count(), code: code(), text: field.text }),
  })),
);
