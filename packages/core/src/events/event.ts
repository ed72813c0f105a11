import { field, type RecordOf, recordOf } from '../base/record-schema.ts';

const eventFields = () => ({
  /** By the clock of its node, in milliseconds since the epoch. The limits are those of a Date. */
  atMs: field.number.min(0).max(8.64e15),
  kind: field.word<'fault' | 'cleared' | 'action' | 'command' | 'change'>(),
  /** The fault's code, the action's or the command's name, or what has changed. */
  code: field.text,
  text: field.text,
  /** Who ran the command. */
  login: field.text.optional(),
});

export type NewEvent = RecordOf<typeof newEventSchema>;
export const newEventSchema = recordOf(eventFields);

export type NodeEvent = RecordOf<typeof nodeEventSchema>;
export const nodeEventSchema = recordOf(() => ({
  ...eventFields(),
  /** Rises with each event of a node, and is never below the time of its recording. */
  id: field.number,
}));

export const maxEventLength = 500;

export interface EventQuery {
  readonly sinceMs: number;
  readonly afterId: number;
}

export type EventPage = RecordOf<typeof eventPageSchema>;
export const eventPageSchema = recordOf(() => ({
  events: field.record(nodeEventSchema).array(),
  /** Ask again after the last id. */
  hasMore: field.flag,
  /** Why older events may be missing. */
  problem: field.text.optional(),
}));
