import {
  type AssessedPublisher,
  assessPublishers,
  count,
  countByState,
  exitCodes,
  isListOutdated,
  onVolume,
  parseOrNull,
  printable,
  publisherAdvice,
  publisherListSchema,
  table,
  UserError,
  usageError,
} from '@krillmanager/core';
import { loadSettings } from '@krillmanager/host';
import type { Context } from '../run/context.ts';

/** Lists the publishers of Krill's repository, or shows one. Their states do not affect the exit code. */
export async function publishersCommand(
  { machine, print, log }: Context,
  name?: string,
): Promise<number> {
  machine.requireRoot('krillmanager publishers');
  const settings = await loadSettings(machine.local);
  if (settings.krill.mode === 'third-party') {
    throw usageError(
      'this cluster has no publishers, because krill.mode is third-party',
      '"krillmanager audit" checks what its CA publishes elsewhere',
    );
  }
  const list = parseOrNull(await machine.files.read(onVolume.publisherList), publisherListSchema);
  if (list === null) {
    throw new UserError('the publishers are not known: the volume has no readable list of them', {
      hint: 'it is written soon after Krill has started; see "krillmanager status"',
    });
  }
  const [nowMs, at] = [machine.clock.now(), timeText(list.atMs)];
  const selection = assessPublishers(list, settings, nowMs).filter(
    (each) => name === undefined || each.name === name,
  );
  const outdated = isListOutdated(list, nowMs);
  if (outdated)
    log(`! This list is from ${at}; see "krillmanager status" and "krillmanager logs krill"`);
  if (name !== undefined && selection.length === 0) {
    throw usageError(
      `there is no publisher ${printable(name)}`,
      '"krillmanager publishers" lists all. A new one appears within about a minute',
    );
  }
  const [publishers, counts] = [selection.map(describe), countByState(selection)];
  const states = counts.flatMap(([state, number]) => (number > 0 ? `${number} ${state}` : []));
  const footer =
    name === undefined
      ? [
          [`${count(publishers.length, 'publisher')} at serial ${list.serial}`, ...states].join(
            ', ',
          ),
        ]
      : publishers.flatMap(({ refusal, todo }) => [refusal ?? [], todo ?? []].flat());
  const lines = [...table([heading, ...publishers.map(cellsOf)]), '', ...footer];
  print(
    {
      at,
      outdated,
      session: list.session,
      serial: list.serial,
      states: Object.fromEntries(counts),
      publishers,
    },
    `${lines.join('\n').trimEnd()}\n`,
  );
  return outdated ? exitCodes.failed : exitCodes.ok;
}

const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '');

function describe(publisher: AssessedPublisher) {
  const { name, state, isOwn, objects, bytes, manifests, refusal } = publisher;
  return {
    name,
    state,
    own: isOwn,
    objects,
    bytes,
    changedAt: manifests && timeText(manifests.issuedAtMs),
    expiresAt: manifests && timeText(manifests.expiresAtMs),
    refusal: refusal && printable(refusal),
    todo: publisherAdvice(publisher),
  };
}

// The name comes last, because one may have 255 characters.
const heading = ['state', 'objects', 'size', 'last change', 'manifest expires', 'publisher'];

const cellsOf = (publisher: ReturnType<typeof describe>): readonly string[] => [
  publisher.state,
  String(publisher.objects),
  `${Math.ceil(publisher.bytes / 1024)} KiB`,
  publisher.changedAt ?? '-',
  publisher.expiresAt ?? '-',
  publisher.own ? `${publisher.name} (own)` : publisher.name,
];
