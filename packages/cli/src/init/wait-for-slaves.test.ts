import { describe, expect, test } from '@jest/globals';
import { type IpFamily, type Ports, parseIp } from '@krillmanager/core';
import { waitForSlaves } from './wait-for-slaves.ts';

const [self, slave] = [parseIp('fd55::1'), parseIp('fd55::2')];
const desired = { self, nodes: [self, slave], slaveTimeoutSeconds: 10 };

/** The answers of the slave's agent in turn: the address family of its glusterd, or none. */
async function wait(
  answers: readonly (IpFamily | null)[],
  machineAnswers: boolean,
  peers: Ports['pool']['peers'] = async () => [],
  before = async () => {},
  foreign = async () => false,
  losesLargePackets = async () => false,
) {
  const left = [...answers];
  const said: string[] = [];
  let now = 0;
  const recruit = async () => {
    const family = left.shift() ?? null;
    return family === null ? null : { unverified: { gluster: { family } } };
  };
  const ports = {
    agents: { recruit } as unknown as Ports['agents'],
    pool: { peers } as unknown as Ports['pool'],
    clock: {
      now: () => now,
      sleep: async (ms: number) => {
        now += ms;
      },
    },
  };
  const say = (line: string): void => void said.push(line);
  const reaches = async () => machineAnswers;
  await waitForSlaves(desired, ports, {
    say,
    before,
    reaches,
    isForeign: foreign,
    losesLargePackets,
  });
  return { said, left };
}

describe('slaves are waited for', () => {
  test('not at all if their agents answer', async () => {
    expect(await wait(['ipv6', 'ipv6'], true)).toEqual({ said: [], left: ['ipv6'] });
  });

  test('while a glusterd changes between IPv4 and IPv6', async () => {
    const { said } = await wait(['ipv4', 'ipv4', 'ipv6'], false);
    expect(said).toEqual(['Waiting for fd55::2: run "krillmanager --slave=1 init" there']);
  });

  test('until their agents are started, if the machine answers', async () => {
    expect((await wait([null, null, 'ipv6'], true)).said).toHaveLength(1);
  });

  test.each([[[true]], [[false, true]]])('not if the MTU is wrong: %j', async (losses) => {
    const lossy = async () => losses.shift() ?? false;
    const waiting = wait([null], true, undefined, undefined, undefined, lossy);
    await expect(waiting).rejects.toThrow('fd55::1 and fd55::2 lose full-size packets');
  });

  test('not if no machine answers', async () => {
    await expect(wait([null], false)).rejects.toThrow('fd55::2 cannot be reached');
  });

  test('not if glusterd on this server does not answer: the preflight reports that', async () => {
    const down = async () => Promise.reject(new Error('no answer'));
    expect(await wait([null], true, down)).toEqual({ said: [], left: [null] });
  });

  test('not when this server itself is not ready', async () => {
    const unready = async () => Promise.reject(new Error('Docker does not answer'));
    const wrong = wait([null, 'ipv6'], true, async () => [], unready);
    await expect(wrong).rejects.toThrow('Docker does not answer');
    expect(await wait(['ipv6'], true, async () => [], unready)).toMatchObject({ said: [] });
  });

  test('not if it is in another cluster', async () => {
    const foreign = wait([null], true, undefined, undefined, async () => true);
    await expect(foreign).rejects.toThrow('in another cluster: fd55::2');
  });

  test('for the time of --wait-slaves', async () => {
    await expect(wait([null], true)).rejects.toThrow('no agent answers on fd55::2');
  });
});
