import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { ContainerState } from '@krillmanager/core';
import { serviceChecks, watchServices } from './service-health.ts';

const realImmediate = setImmediate;

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const checksWith = (health: Readonly<Record<string, unknown>>, ports = {}) =>
  serviceChecks({
    readContent: async () => null,
    nginxHealth: async () => 'ok',
    greetRsyncd: async () => undefined,
    readSyncHealth: async () => health,
    ...ports,
  });
const timeOut = () => new Promise((_, reject) => setTimeout(reject, 3000, new Error('no answer')));

async function watched(name: 'nginx' | 'rsyncd', byDocker: Partial<ContainerState> = {}) {
  const container = {
    name,
    id: '1',
    specHash: 'h',
    running: true,
    health: 'healthy' as const,
    illness: null,
    startedAtMs: 1,
    restarts: 0,
    ...byDocker,
  };
  const run = jest.fn<() => Promise<unknown>>(timeOut);
  const { list, startTimer } = watchServices(
    { list: async () => [container] },
    { [name]: { ...checksWith({})[name], run } },
  );
  startTimer();
  await list();
  const after = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      jest.advanceTimersByTime(1000);
      await new Promise((resolve) => realImmediate(resolve));
    }
    const [found] = await list();
    return [found?.health, found?.illness];
  };
  return { container, run, after };
}

test.each(['nginx', 'rsyncd'] as const)(
  'a hanging %s is unhealthy at the sixth check, until it answers',
  async (name) => {
    const { run, after } = await watched(name);
    expect(await after(62)).toEqual(['starting', null]);
    expect(await after(1)).toEqual(['unhealthy', 'no answer']);
    run.mockResolvedValue('ok');
    expect(await after(10)).toEqual(['healthy', null]);
  },
);

/** Too slow for a client's deadline: each answer takes this long. */
const answersAfter = (seconds: number) => {
  const answer = (timeoutMs: number) =>
    new Promise((resolve, reject) => {
      setTimeout(resolve, 1000 * seconds);
      setTimeout(reject, timeoutMs, new Error('no answer'));
    });
  const readContent = async () => ({ httpProblem: 'no answer', rsyncProblem: 'no answer' });
  return checksWith({}, { readContent, nginxHealth: answer, greetRsyncd: answer });
};

test.each([
  ['nginx', 50, false],
  ['rsyncd', 50, false],
  ['nginx', 3600, true],
  ['rsyncd', 3600, true],
] as const)('if %s answers after %i s, unhealthy is %s', async (name, seconds, isUnhealthy) => {
  const { run, after } = await watched(name);
  run.mockImplementation(answersAfter(seconds)[name].run);
  const states = [];
  for (let round = 0; round < 40; round += 1) states.push((await after(5))[0]);
  expect(states.includes('unhealthy')).toBe(isUnhealthy);
});

test('an NGINX without a free connection is healthy, and one that does not listen is not', async () => {
  const check = (code: string) => {
    const nginxHealth = () => Promise.reject(Object.assign(new Error(code), { code }));
    return checksWith({}, { nginxHealth }).nginx.run();
  };
  await expect(check('ECONNRESET')).resolves.toBeUndefined();
  await expect(check('ECONNREFUSED')).rejects.toThrow('ECONNREFUSED');
});

test('a starved service that answers now and then is healthy, whatever Docker says', async () => {
  const { run, after } = await watched('nginx', { health: 'unhealthy', illness: 'timeout' });
  await after(5);
  for (let round = 0; round < 3; round += 1) {
    run.mockResolvedValueOnce('ok');
    expect(await after(60)).toEqual(['healthy', null]);
  }
});

test('failures before a restart do not count, nor does a check that was under way', async () => {
  const { container, after } = await watched('nginx');
  expect(await after(71)).toEqual(['unhealthy', 'no answer']);
  container.startedAtMs = 2;
  expect(await after(0)).toEqual(['starting', null]);
  expect(await after(55)).toEqual(['starting', null]);
});

test('a check that never ends is a failure, and is not started again', async () => {
  const { run, after } = await watched('nginx');
  run.mockReturnValue(new Promise(() => undefined));
  expect(await after(70)).toEqual(['unhealthy', 'its health check hangs']);
  expect(run).toHaveBeenCalledTimes(1);
});

test('a stopped container is not checked', async () => {
  const { run, after } = await watched('nginx', { running: false });
  await after(60);
  expect(run).not.toHaveBeenCalled();
});

test('krillsync is healthy only by a recent report that says so', async () => {
  const check = (health: Readonly<Record<string, unknown>>) => checksWith(health).krillsync.run();
  const at = new Date().toISOString();
  await expect(check({ at, ok: true })).resolves.toBeUndefined();
  await expect(check({ at, ok: false, error: 'disk full' })).rejects.toThrow('disk full');
  await expect(check({})).rejects.toThrow('missing or damaged');
  jest.advanceTimersByTime(31_000);
  await expect(check({ at, ok: true })).rejects.toThrow(`no sign of life since ${at}`);
});

test('one sample judges both services, and bad content alone does not make NGINX unhealthy', async () => {
  const readContent = jest.fn(async () => ({ httpProblem: '404', rsyncProblem: 'no greeting' }));
  const nginxHealth = jest.fn(async () => 'ok');
  const greetRsyncd = () => Promise.reject(new Error('no greeting'));
  const { nginx, rsyncd } = checksWith({}, { readContent, nginxHealth, greetRsyncd });
  await Promise.all([nginx.run(), expect(rsyncd.run()).rejects.toThrow('no greeting')]);
  expect(readContent).toHaveBeenCalledTimes(1);
  nginxHealth.mockRejectedValue(new Error('no answer'));
  await expect(nginx.run()).rejects.toThrow('no answer');
});
