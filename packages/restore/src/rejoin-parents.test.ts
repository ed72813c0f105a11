import { expect, test } from '@jest/globals';
import { krillApi } from '@krillmanager/krill-api';
import { rejoinParents } from './rejoin-parents.ts';

/** A CA whose key its parent does not know. The parent fails so often after the CA has left it. */
function rejoin(failures: number) {
  let [timestamp, joins] = [0, 0];
  const keys = { active: { active_key: { incoming_cert: { key: 'a2V5' } } } };
  const answers: Record<string, () => unknown> = {
    'GET ca': () => ({
      parents: [{ handle: 'rir' }],
      resource_classes: { 0: { parent_handle: 'rir', keys } },
    }),
    'GET ca/parents': () => {
      timestamp += 1;
      return {
        rir: { last_exchange: { timestamp, result: 'Success' }, classes: [{ issued_certs: [] }] },
      };
    },
    'GET ca/parents/rir': () => ({ id_cert: {} }),
    'POST ca/parents': () => {
      joins += 1;
      if (joins <= failures) throw new Error('status 503');
    },
  };
  const api = krillApi(async (path, method) =>
    Buffer.from(
      JSON.stringify(answers[`${method} ${path.replace('/api/v1/cas/', '')}`]?.() ?? null),
    ),
  );
  let now = 0;
  const clock = {
    now: () => now,
    sleep: async (ms: number) => {
      now += ms;
    },
  };
  return rejoinParents(['ca'], api, () => undefined, clock).then(() => joins);
}

test('a short failure of the parent does not leave a CA without it', async () => {
  expect(await rejoin(2)).toBe(3);
});

test('after a long one, the error says that the CA has no parent', async () => {
  await expect(rejoin(Number.POSITIVE_INFINITY)).rejects.toMatchObject({
    message: expect.stringContaining('status 503'),
    hint: expect.stringMatching(/has left this parent.*"krillmanager restore"/),
  });
});
