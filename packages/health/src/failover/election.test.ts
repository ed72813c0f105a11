import { expect, jest, test } from '@jest/globals';
import { electionWatch } from './election.ts';

test('it asks briefly, one question at a time, and acts only as the leader', async () => {
  const membership = jest
    .fn<(timeoutMs: number) => Promise<object>>()
    .mockRejectedValueOnce(new Error('no answer'))
    .mockResolvedValueOnce({ leader: false })
    .mockResolvedValue({ leader: true });
  const lead = jest.fn(async () => undefined);
  const check = electionWatch({ membership } as never, lead);
  for (let round = 0; round < 3; round += 1) await Promise.all([check(), check()]);
  expect(membership.mock.calls).toEqual([[1000], [1000], [1000]]);
  expect(lead).toHaveBeenCalledTimes(1);
});
