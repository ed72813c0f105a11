import { expect, jest, test } from '@jest/globals';
import { fault, minuteMs } from '@krillmanager/core';
import { h1, h2, settledView } from '@krillmanager/tasks/testing/settled-view';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { probeSelfJob } from '../jobs.ts';
import { checkServing } from './self-probe.ts';

const running = (...names: string[]) => ({
  containers: names.map((name) => ({ name, running: true })),
});

function failingNode() {
  const probe = async (): ReturnType<typeof probeSelfJob.run> => ({ problem: 'NGINX: 404' });
  const scene = { probe, serves: true };
  const tried = tryTasks(checkServing, {
    jobs: jobDoes(probeSelfJob, () => scene.probe()),
    served: { rrdp: async () => (scene.serves ? { session: 's', serial: 1 } : null) },
  });
  const codesAfter = async (minutes: number, view: object = {}) => {
    for (let at = 0; at < minutes; at += 1)
      await tried.after(minuteMs, { ...running('nginx', 'rsyncd'), addresses: [h1], ...view });
    return tried.faults.map(({ code }) => code);
  };
  return { scene, tried, codesAfter };
}

test('the third failure in a row is a fault, and one success ends it', async () => {
  const { scene, codesAfter } = failingNode();
  expect(await codesAfter(3)).toEqual([]);
  expect(await codesAfter(1)).toEqual(['not-served']);
  scene.probe = async () => ({ problem: null });
  expect(await codesAfter(1)).toEqual([]);
});

test('nodes that start together probe one after the other', async () => {
  const firstProbeMs = async (address: string): Promise<number> => {
    const { scene, tried } = failingNode();
    const probe = jest.fn(scene.probe);
    scene.probe = probe;
    let ms = -10_000;
    for (; probe.mock.calls.length === 0; ms += 10_000)
      await tried.after(10_000, { ...running('nginx', 'rsyncd'), addresses: [address] });
    return ms;
  };
  expect(await Promise.all([h1, h2].map(firstProbeMs))).toEqual([60_000, 80_000]);
});

test.each([
  ['other-serial', 'krillmanager reissue'],
  ['content-refused', 'have its publisher withdraw'],
] as const)('the code %s chooses the remedy', async (problemCode, remedy) => {
  const { scene, tried, codesAfter } = failingNode();
  scene.probe = async () => ({ problem: 'any words', problemCode });
  await codesAfter(4);
  expect(tried.faults[0]?.todo).toContain(remedy);
});

test('two consecutive failures of deltas are a note, until deltas work again', async () => {
  const { scene, tried, codesAfter } = failingNode();
  const notesAfter = async (deltaProblem?: string | null) => {
    scene.probe = async () => ({
      problem: null,
      ...(deltaProblem !== undefined && { deltaProblem }),
    });
    expect(await codesAfter(5)).toEqual([]);
    return tried.notes.join();
  };
  expect([await notesAfter('404'), await notesAfter()]).toEqual(['', '']);
  expect(await notesAfter('403')).toContain('whole snapshot: 403');
  expect(await notesAfter()).toContain('403');
  expect(await notesAfter(null)).toBe('');
});

test('a probe that cannot run is not healthy, and does not blame the services', async () => {
  const { scene, codesAfter } = failingNode();
  scene.probe = () => Promise.reject(new Error('no container'));
  expect(await codesAfter(4)).toEqual(['task-fails']);
});

test.each([
  ['is stopped', { localState: { ...settledView.localState, settings: { stopped: true } } }],
  ['publishes at a third party', running('nginx')],
  ['has no Docker', { containers: null }],
])('a node that %s is not probed', async (_what, view) => {
  expect(await failingNode().codesAfter(9, view)).toEqual([]);
});

test('the probe reports no stale fault after a first start or a fault of a service', async () => {
  const { scene, tried, codesAfter } = failingNode();
  scene.serves = false;
  expect(await codesAfter(9)).toEqual([]);
  scene.serves = true;
  tried.ports.state.nodeFaults = [fault('rsyncd-full', '', '')];
  expect(await codesAfter(9)).toEqual([]);
  tried.ports.state.nodeFaults = [];
  expect(await codesAfter(2)).toEqual([]);
});
