import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

/** The events that `krillmanager events` lists. Each node's agent keeps its own log, which is read in pages. */

const eventFields = () => ({
  /** When it happened, in milliseconds since the epoch, by its node's clock. 8.64e15 is the maximum of a Date. */
  atMs: field.number.min(0).max(8.64e15),
  /**
   * - `fault`, `cleared`: a fault has begun, or has ended.
   * - `action`: the cluster has acted by itself. `command`: an operator has run a command.
   * - `change`: another change of state, such as a start of Krill.
   */
  kind: field.word<'fault' | 'cleared' | 'action' | 'command' | 'change'>(),
  /** The fault's code, the action's or the command's name, or the kind of change, such as "krill-start". */
  code: field.text,
  text: field.text,
  /** Only for a command: the user who ran it. */
  login: field.text.optional(),
});

/** An event before it is logged. The log adds an `id`, which makes it a `NodeEvent`. */
export type NewEvent = RecordOf<typeof newEventSchema>;
export const newEventSchema = recordOf(eventFields);

export type NodeEvent = RecordOf<typeof nodeEventSchema>;
export const nodeEventSchema = recordOf(() => ({
  ...eventFields(),
  /** The time of logging in milliseconds, or the previous id plus 1 if that is higher. So a node's ids always rise. */
  id: field.number,
}));

/** A longer `text` is cut to this many characters. */
export const maxEventLength = 500;

/** Selects the events with `atMs` >= `sinceMs` and `id` > `afterId`. */
export interface EventQuery {
  readonly sinceMs: number;
  readonly afterId: number;
}

export type EventPage = RecordOf<typeof eventPageSchema>;
export const eventPageSchema = recordOf(() => ({
  events: field.record(nodeEventSchema).array(),
  /** More events may follow: repeat the query, with the last id of this page as `afterId`. */
  hasMore: field.flag,
  /** Why events may be missing, e.g. because the log is full and has dropped its oldest ones. */
  problem: field.text.optional(),
}));
