import { describe, expect, test } from '@jest/globals';
import { type Ports, parseIp } from '@krillmanager/core';
import { waitForSlaves } from './wait-for-slaves.ts';

const [self, slave] = [parseIp('fd55::1'), parseIp('fd55::2')];
const desired = { self, nodes: [self, slave], slaveTimeoutSeconds: 10 };

/** @param answers whether the slave's agent answers, in turn */
async function wait(
  answers: readonly boolean[],
  machineAnswers: boolean,
  peers: Ports['pool']['peers'] = async () => [],
  before = async () => {},
  foreign = async () => false,
  losesLargePackets = async () => false,
  requireSecrets = () => {},
) {
  const left = [...answers];
  const output: string[] = [];
  let now = 0;
  const plainFacts = async () => (left.shift() ? { unverified: {} } : null);
  const ports = {
    agents: { plainFacts } as unknown as Ports['agents'],
    pool: { peers } as unknown as Ports['pool'],
    clock: {
      now: () => now,
      sleep: async (ms: number) => {
        now += ms;
      },
    },
  };
  const log = (line: string): void => void output.push(line);
  const reaches = async () => machineAnswers;
  await waitForSlaves(desired, ports, {
    log,
    before,
    requireSecrets,
    reaches,
    isForeign: foreign,
    losesLargePackets,
  });
  return { said: output, left };
}

describe('slaves are waited for', () => {
  test('not at all if their agents answer', async () => {
    expect(await wait([true, true], true)).toEqual({ said: [], left: [true] });
  });

  test('until their agents are started, if the machine answers', async () => {
    expect((await wait([false, false, true], true)).said).toHaveLength(1);
  });

  test.each([[[true]], [[false, true]]])('not if the MTU is wrong: %j', async (losses) => {
    const lossy = async () => losses.shift() ?? false;
    const waiting = wait([false], true, undefined, undefined, undefined, lossy);
    await expect(waiting).rejects.toThrow('fd55::1 and fd55::2 lose full-size packets');
  });

  test('not if no machine answers', async () => {
    await expect(wait([false], false)).rejects.toThrow('fd55::2 cannot be reached');
  });

  test('not if glusterd on this server does not answer: the preflight reports that', async () => {
    const down = async () => Promise.reject(new Error('no answer'));
    expect(await wait([false], true, down)).toEqual({ said: [], left: [false] });
  });

  test('not when this server itself is not ready', async () => {
    const unready = async () => Promise.reject(new Error('Docker does not answer'));
    const wrong = wait([false, true], true, async () => [], unready);
    await expect(wrong).rejects.toThrow('Docker does not answer');
    expect(await wait([true], true, async () => [], unready)).toMatchObject({ said: [] });
  });

  test('not if it is in another cluster', async () => {
    const foreign = wait([false], true, undefined, undefined, async () => true);
    await expect(foreign).rejects.toThrow('in another cluster: fd55::2');
  });

  test('not if this command can get no join secret', async () => {
    const lacksSecrets = () => {
      throw new Error('needs a join secret');
    };
    const waiting = wait([false], true, undefined, undefined, undefined, undefined, lacksSecrets);
    await expect(waiting).rejects.toThrow('needs a join secret');
  });

  test('for the time of --wait-slaves', async () => {
    await expect(wait([false], true)).rejects.toThrow('no agent answers on fd55::2');
  });
});
