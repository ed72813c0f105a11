import { field, type RecordSchema, recordOf } from '../base/record-schema.ts';
import { otherFault } from '../faults/fault.ts';
import { holdFields } from '../status/held-update.ts';
import { krillRefusalSchema } from '../status/node-status.ts';

/**
 * Parsers for the JSON files by which two containers report to the agent of their node: krillsync, which copies the
 * repository to the node's disk, and the supervisor, which runs Krill. The agent shows the reports in its status. An
 * invalid `orUnknown` field is dropped, and the rest of its report stays valid.
 */

/**
 * Makes a parser that returns null for an invalid report. The parser drops unknown fields, so that a container cannot
 * add its own to the agent's status.
 */
const parserFor =
  <T>(schema: RecordSchema<T>) =>
  (value: unknown): T | null =>
    schema.zod().safeParse(value).data ?? null;

const count = () => field.number.int().nonnegative();
/** The code of a fault or an action. It is printed and becomes a metric's label, so its characters are limited. */
const code = () => field.text.regex(/^[a-z\d-]{1,60}$/);

/** krillsync's `held.json`: an update that removes many objects, and that krillsync holds back until it is accepted. */
export const parseHeldUpdate = parserFor(recordOf(holdFields));

/** From krillsync's `health.json`: the ranges of RRDP serials that this node has served, each with its session. */
export const parseServedRanges = parserFor(
  recordOf(() => ({
    servedRanges: field.orUnknown(field.list({ session: field.text, from: count(), to: count() })),
  })),
);

/** The supervisor's `refusal.json`: why it does not start Krill. */
export const parseKrillRefusal = parserFor(krillRefusalSchema);

/** One schema for the supervisor's files `troubles`, `silence`, `replaced`, `start` and `ca`. Each has some fields. */
export type SupervisorReport = NonNullable<ReturnType<typeof parseSupervisorReport>>;
export const parseSupervisorReport = parserFor(
  recordOf(() => ({
    /** `todo` is the remedy. An invalid list becomes a fault itself, so that Krill does not look healthy. */
    faults: field
      .list({ code: code(), what: field.text, todo: field.text })
      .optional()
      .catch([otherFault("Krill's supervisor reports a fault in an unknown form")]),
    notes: field.orUnknown(field.texts),
    /** Which files of Krill's data are empty, in words. */
    damage: field.orUnknown(field.text),
    /** The progress of a Krill that is starting, as a sentence. */
    done: field.orUnknown(field.text),
    /** The handle of Krill's own CA. */
    handle: field.orUnknown(field.text),
    /** What that CA needs next for its first ROA: "repository", "parent", "resources" or "roas". */
    lacks: field.orUnknown(field.text),
    /** The number of publishers. It replaces `handle` and `lacks` if Krill is only a publication server. */
    publishers: field.orUnknown(count()),
  })),
);

/** An automatic action of the supervisor, such as killing a hung Krill. `number` counts from 1 after each boot. */
export type SupervisorAction = NonNullable<
  ReturnType<typeof parseSupervisorActions>
>['actions'][number];
export const parseSupervisorActions = parserFor(
  recordOf(() => ({
    actions: field.list({ number: count(), atMs: count(), code: code(), text: field.text }),
  })),
);
