import { type FieldsOf, field, type NewEvent } from '@krillmanager/core';

/** All times are in milliseconds since the epoch. */
export type State = FieldsOf<typeof stateFields>;
export const stateFields = () => ({
  node: field.ip,
  kind: field.word<
    'problem' | 'away' | 'stopped' | 'healing' | 'krill' | 'certificate' | 'release'
  >(),
  text: field.text,
  /** The problem is a held update. */
  isHold: field.orUnknown(field.flag),
  /** Of a problem. Histories from before 1.3.0 lack it. */
  code: field.orUnknown(field.text),
  fromMs: field.number,
});

type EventText = Omit<NewEvent, 'atMs'>;

export function startEvent({ kind, node, code = 'other', text }: State): EventText {
  switch (kind) {
    case 'problem':
      return { kind: 'fault', code, text };
    case 'away':
      return { kind: 'fault', code: 'node-down', text: `${node} does not answer` };
    case 'healing':
      return { kind: 'change', code: 'heal', text: `the brick on ${node} is behind` };
    case 'stopped':
      return { kind: 'change', code: 'stop', text: 'the services are stopped' };
    case 'krill':
      return { kind: 'change', code: 'krill-start', text: 'Krill starts here' };
    case 'certificate':
      return {
        kind: 'change',
        code: kind,
        text: `a new certificate is served, valid until ${text}`,
      };
    default:
      return { kind: 'change', code: kind, text: `release ${text} runs here` };
  }
}

export function endEvent(state: State): EventText | null {
  const start = startEvent(state);
  if (start.kind === 'fault') return { ...start, kind: 'cleared' };
  if (state.kind === 'healing')
    return { ...start, text: `the brick on ${state.node} is no longer reported as behind` };
  // A node that has lost its power learns only at its return that Krill has exited.
  return state.kind === 'stopped' ? { ...start, code: 'start', text: 'the services start' } : null;
}
