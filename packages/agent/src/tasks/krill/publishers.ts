import {
  type AssessedPublisher,
  assessPublishers,
  isListOutdated,
  listNames,
  minuteMs,
  onVolume,
  type PublisherList,
  parseOrNull,
  publisherAdvice,
  publisherListSchema,
} from '@krillmanager/core';
import { hasSettings, settingsOf, type Task, type Writes } from '@krillmanager/tasks';
import type { AgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

/** Reads the supervisor's list of publishers, and names those whose manifests have a problem. */
export function watchPublishers({
  files,
  served,
  clock,
  state,
}: TaskPorts & Writes<AgentState, 'publishers'>): Task {
  let lastList: PublisherList | null = null;
  let isListBehind = false;
  return {
    name: 'publishers',
    // The supervisor lists a serial some seconds after the nodes serve it.
    everyMs: () => (isListBehind ? 5000 : minuteMs),
    isNeeded: (view) => hasSettings(view) && settingsOf(view).krill.mode !== 'third-party',
    dependsOn: async () => JSON.stringify(await served.rrdp()),
    run: async (view) => {
      // A read may fail while another node replaces the file. A volume that fails has its own fault.
      const text = await files.read(onVolume.publisherList).catch(() => null);
      const list = parseOrNull(text, publisherListSchema) ?? lastList;
      lastList = list;
      const isKnown = list !== null && !isListOutdated(list, clock.now());
      const version = await served.rrdp();
      isListBehind = isKnown && (list.session !== version?.session || list.serial < version.serial);
      const publishers = isKnown ? assessPublishers(list, settingsOf(view), clock.now()) : null;
      state.publishers = publishers;
      const ownNames = settingsOf(view).publishers?.own ?? [];
      return publishers === null
        ? {}
        : { notes: [...manifestNotes(publishers), ...handleNotes(publishers, ownNames)] };
    },
  };
}

/** One note for each state, however many publishers have it. The supervisor reports refused objects. */
const manifestNotes = (publishers: readonly AssessedPublisher[]): readonly string[] =>
  (
    [
      ['premature', 'is not valid before', 'issuedAtMs'],
      ['expiring', 'expires at', 'expiresAtMs'],
      ['expired', 'expired at', 'expiresAtMs'],
    ] as const
  ).flatMap(([state, verb, timeField]) => {
    const [first, ...others] = publishers.filter((each) => each.state === state);
    if (!first?.manifests) return [];
    const time = new Date(first.manifests[timeField]).toISOString();
    const names = listNames(others.map(({ name }) => name));
    const also = names && `. Also ${state}: ${names}; see "krillmanager publishers"`;
    return [
      `a manifest of the publisher ${first.name} ${verb} ${time}; ${publisherAdvice(first)}${also}`,
    ];
  });

function handleNotes(publishers: readonly AssessedPublisher[], ownNames: readonly string[]) {
  const notes = [];
  const unknownNames = ownNames.filter((own) => !publishers.some(({ name }) => name === own));
  if (unknownNames.length > 0)
    notes.push(
      `publishers.own has ${listNames(unknownNames)}, but Krill has no such publisher; compare it with "krillmanager publishers"`,
    );
  if (
    publishers.some(({ name, origin }) => name === 'ta' && origin !== 'local') &&
    !ownNames.includes('ta')
  )
    notes.push(
      'the publisher ta can write into the whole repository; enrol it under another name, or add it to publishers.own if it is your trust anchor',
    );
  return notes;
}
