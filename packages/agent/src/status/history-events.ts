import type { NewEvent } from '@krillmanager/core';
import { type History, type HistoryEvent, withoutNumbers } from './history.ts';

const keyOf = ({ node, kind, fromMs, isHold, text }: HistoryEvent): string =>
  [node, kind, fromMs, isHold ?? withoutNumbers(text)].join();

/** What has begun or ended between two states of the status page's history. */
export function eventsBetween(
  before: History | null,
  now: History | null,
  nowMs: number,
): readonly NewEvent[] {
  const known = [...(before?.events ?? [])];
  const openCodes = new Set(
    now?.events.filter(({ toMs }) => toMs === null).map(({ code }) => code),
  );
  return (now?.events ?? []).flatMap((event): readonly NewEvent[] => {
    // Problems that differ only in a number have one key, so each is matched once.
    const at = known.findIndex(
      (each) => each.fromMs === event.fromMs && (each === event || keyOf(each) === keyOf(event)),
    );
    const [former] = at < 0 ? [] : known.splice(at, 1);
    if (former === undefined) return [{ ...beginOf(event), atMs: Math.round(event.fromMs) }];
    if (former.toMs === event.toMs) return [];
    // Its wording may have changed.
    if (event.toMs !== null && openCodes.has(event.code ?? '')) return [];
    const change = event.toMs === null ? beginOf(event) : endOf(event);
    return change === null ? [] : [{ ...change, atMs: nowMs }];
  });
}

type Change = Omit<NewEvent, 'atMs'>;

function beginOf({ kind, node, code = 'other', text }: HistoryEvent): Change {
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

function endOf(event: HistoryEvent): Change | null {
  const begin = beginOf(event);
  if (begin.kind === 'fault') return { ...begin, kind: 'cleared' };
  if (event.kind === 'healing')
    return { ...begin, text: `the brick on ${event.node} is no longer reported as behind` };
  // A node that has lost its power learns only at its return that Krill has ended.
  return event.kind === 'stopped' ? { ...begin, code: 'start', text: 'the services start' } : null;
}
