import { krillApi } from '@krillmanager/krill-api';

interface State {
  /** The serials in Krill's data and in its files. */
  readonly recorded?: number;
  readonly written?: number;
  /** The session of the recorded version, as one letter. */
  readonly session?: string;
  readonly at?: string;
  readonly issues?: object;
}

const sessionOf = (letter: string): string => `00000000-0000-4000-8000-00000000000${letter}`;

/** Shortened answers of Krill 0.16, by path. */
export function answersOfKrill(state: State): Map<string, string> {
  const { recorded = 1, written = 1, session = 'a', issues = {} } = state;
  const { at = '2026-12-01T12:00:00.123456789Z' } = state;
  const stats = { publishers: {}, session: sessionOf(session), serial: recorded, last_update: at };
  const tag = `<notification version="1" session_id="${sessionOf('a')}" serial="${written}">`;
  return new Map([
    ['/stats/repo', JSON.stringify(stats)],
    ['/rrdp/notification.xml', `${tag}</notification>`],
    ['/api/v1/cas', JSON.stringify({ cas: [] })],
    ['/api/v1/bulk/cas/issues', JSON.stringify({ cas: issues })],
    ['/api/v1/bulk/cas/revocation_waits', JSON.stringify({ waits: [], version: null })],
  ]);
}

/** A Krill with these answers. Null: it does not answer. */
export const apiWith = (answer: (path: string, method: string) => Promise<Buffer | null>) =>
  krillApi(async (path, method) => (await answer(path, method)) ?? Promise.reject(new Error(path)));
