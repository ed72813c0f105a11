import { expect, test } from '@jest/globals';
import { hangDetector, nothingToReport, type Verdict } from './detect-hang.ts';
import type { Activity } from './krill-activity.ts';

type Poll = 'answers' | 'progresses' | Activity['state'];

/** The verdict after these phases, which last for some seconds each. */
function after(phases: readonly (readonly [Poll, number])[], hasHsm = false): Verdict {
  const judge = hangDetector(1000, hasHsm);
  let switches = 0;
  const polls = phases.flatMap(([poll, seconds]) => Array<Poll>(seconds).fill(poll));
  const verdicts = polls.map((poll) => {
    if (poll === 'answers') return judge(null);
    if (poll === 'progresses') switches += 1;
    return judge({ switches, state: poll === 'progresses' ? 'asleep' : poll });
  });
  return verdicts.find(({ killReason }) => killReason) ?? verdicts.at(-1) ?? nothingToReport;
}

const answers = ['answers', 1] as const;

test.each(['stopped', 'asleep'] as const)(
  'a Krill that stays %s is reported, then replaced',
  (state) => {
    expect(after([answers, [state, 11]])).toEqual(nothingToReport);
    expect(after([answers, [state, 19]])).toEqual({
      faults: [
        expect.objectContaining({ what: 'Krill has not answered for 19 s, and does nothing' }),
      ],
      notes: [],
    });
    expect(after([answers, [state, 20]]).killReason).toBe('it did nothing for 20 s');
  },
);

test.each(['running', 'progresses'] as const)(
  'a busy Krill (%s) is killed only after an hour',
  (poll) => {
    expect(after([answers, [poll, 299]])).toMatchObject({ isBusy: true, faults: [] });
    expect(after([answers, [poll, 3599]])).toMatchObject({
      isBusy: true,
      faults: [{ code: 'krill-silent' }],
    });
    expect(after([answers, [poll, 3600]]).killReason).toContain('busy for 60 min');
  },
);

test('a start may take any time, but may not hang', () => {
  expect(after([['progresses', 4000]])).toEqual(nothingToReport);
  expect(after([['stopped', 20]]).killReason).toBeDefined();
});

test.each(['answers', 'progresses', 'storage'] as const)(
  'the count begins anew at "%s"',
  (poll) => {
    const pause = ['stopped', 19] as const;
    expect(after([answers, pause, [poll, 1], pause]).killReason).toBeUndefined();
  },
);

test.each([
  ['storage', false, 'waits for the volume'],
  ['asleep', true, 'waiting for its HSM'],
] as const)('a Krill that waits (%s) is left to the health check', (state, hasHsm, words) => {
  expect(after([answers, [state, 4000]], hasHsm)).toEqual({
    faults: [expect.objectContaining({ what: expect.stringContaining(words) })],
    notes: [],
  });
});

test('an HSM does not excuse a stopped process', () => {
  expect(after([answers, ['stopped', 20]], true).killReason).toBeDefined();
});
