import { z } from 'zod';
import { field } from '../base/record-schema.ts';
import type { Fault } from '../faults/fault.ts';
import type { HeldUpdate } from '../status/held-update.ts';
import type { KrillRefusal, NodeStatus } from '../status/node-status.ts';

/**
 * Reads the report of a container. Unlike a stored record, it keeps no unknown field, because the
 * agent passes it on as its own. It returns null if the report has another form.
 */
function reportOf<T>(make: () => z.ZodType): (value: unknown) => T | null {
  let schema: z.ZodType | undefined;
  return (value) => {
    schema ??= make();
    return (schema.safeParse(value).data ?? null) as T | null;
  };
}

/** A part that another release writes in another form counts as absent. */
const optionalPart = (schema: z.ZodType) => schema.optional().catch(undefined);
const count = () => z.int().nonnegative();
/** A code is printed, and becomes the label of a metric. */
const code = () => field.text.regex(/^[a-z\d-]{1,60}$/);

/** krillsync's `held.json`. */
export const parseHeldUpdate = reportOf<HeldUpdate>(() =>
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
export const parseServedRanges = reportOf<Pick<NodeStatus, 'servedRanges'>>(() =>
  field.object({
    servedRanges: optionalPart(field.list({ session: field.text, from: count(), to: count() })),
  }),
);

export const parseKrillRefusal = reportOf<KrillRefusal>(() =>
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
export interface SupervisorReport {
  readonly faults?: readonly Fault[];
  /** The same as texts. The supervisor of 1.0.0 writes only these. */
  readonly problems?: readonly string[];
  readonly notes?: readonly string[];
  readonly damage?: string;
  /** The progress of a start. */
  readonly done?: string;
  /** Krill's own CA, and what it lacks. */
  readonly handle?: string;
  readonly lacks?: string;
  /** In their place, for a repository alone. */
  readonly publishers?: number;
}

export const parseSupervisorReport = reportOf<SupervisorReport>(() =>
  field.object({
    faults: optionalPart(field.list({ code: code(), what: field.text, todo: field.text })),
    problems: optionalPart(field.texts),
    notes: optionalPart(field.texts),
    damage: optionalPart(field.text),
    done: optionalPart(field.text),
    handle: optionalPart(field.text),
    lacks: optionalPart(field.text),
    publishers: optionalPart(count()),
  }),
);

/** An automatic action of Krill's supervisor. The numbers rise until the node boots. */
export interface SupervisorAction {
  readonly number: number;
  readonly atMs: number;
  readonly code: string;
  readonly text: string;
}

export const parseSupervisorActions = reportOf<{ readonly actions: readonly SupervisorAction[] }>(
  () =>
    field.object({
      actions: field.list({ number: count(), atMs: count(), code: code(), text: field.text }),
    }),
);
