import { expect, test } from '@jest/globals';
import { krillsync, nginx, running } from '@krillmanager/tasks/testing/settled-view';
import { pausableActions } from '../action-events.ts';
import { newAttempts } from '../attempts.ts';
import { failed, type Row, settled } from '../testing/settled-node.ts';
import { nextAction } from './next-action.ts';

const follower = { ...krillsync, argv: ['--peer'] };
const spec = { files: [], follows: [], containers: [krillsync, nginx], follower };
const localState = {
  ...settled.localState,
  serving: { hash: settled.localState.serving?.hash ?? '', spec },
};
const following = { containers: [running(follower), running(nginx)] };
const lost = (repositoryLostMs: number, tried = settled.attempts) => ({
  mount: { mounted: true, answering: false, sinceMs: 3000 },
  pool: { peers: [], volumeExists: true, volumeStarted: true },
  volume: null,
  lacksRepository: true,
  attempts: { ...tried, repositoryLostMs },
});
const follow = { do: 'startContainer', container: follower } as const;

const rows: readonly Row[] = [
  ['the volume stalls, as in a failover', lost(6000), { do: 'mount' }],
  ['the volume stays away', lost(8000), follow],
  ['it stays away in a pause', { ...lost(8000), paused: pausableActions }, follow],
  [
    'serving.stayCurrent is off',
    { ...lost(8000), localState: settled.localState },
    { do: 'mount' },
  ],
  ['the follower runs', { ...lost(99_000), ...following }, { do: 'mount' }],
  ['the old krillsync hangs', lost(8000, failed('starting krillsync')), { do: 'mount' }],
  [
    'a follower has rebooted',
    { ...lost(0), containers: [{ ...running(follower), running: false }] },
    follow,
  ],
  ['the volume is back', following, { do: 'startContainer', container: krillsync }],
];

test.each(rows)('%s', (_what, change, action) => {
  expect(nextAction({ ...settled, localState, ...change })).toEqual(action);
});

test('short stalls do not add up', () => {
  let nowMs = 0;
  const { recordObservation, history } = newAttempts(() => nowMs);
  const durations = [true, true, false, true].map((lacksRepository) => {
    nowMs += 5000;
    recordObservation({ lacksRepository });
    return history().repositoryLostMs;
  });
  expect(durations).toEqual([0, 5000, undefined, 0]);
});
