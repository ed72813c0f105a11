import { field, recordOf } from '../base/record-schema.ts';

export interface NewEvent {
  /** By the clock of its node, in milliseconds since the epoch. */
  readonly atMs: number;
  readonly kind: 'fault' | 'cleared' | 'action' | 'command' | 'change';
  /** The fault's code, the action's or the command's name, or what has changed. */
  readonly code: string;
  readonly text: string;
  /** Who ran the command. */
  readonly login?: string;
}

export interface NodeEvent extends NewEvent {
  /** Rises with each event of a node, and is never below the time of its recording. */
  readonly id: number;
}

const eventFields = () => ({
  // The range of a Date.
  atMs: field.number.min(0).max(8.64e15),
  kind: field.text,
  code: field.text,
  text: field.text,
  login: field.text.optional(),
});

export const newEventSchema = recordOf<NewEvent>(eventFields);
export const nodeEventSchema = recordOf<NodeEvent>(() => ({ ...eventFields(), id: field.number }));

export const maxEventLength = 500;

export interface EventQuery {
  readonly sinceMs: number;
  readonly afterId: number;
}

export interface EventPage {
  readonly events: readonly NodeEvent[];
  /** Ask again after the last id. */
  readonly hasMore: boolean;
  /** Why older events may be missing. */
  readonly problem?: string;
}

export const eventPageSchema = recordOf<EventPage>(() => ({
  events: field.record(nodeEventSchema).array(),
  hasMore: field.flag,
  problem: field.text.optional(),
}));
