import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from '@jest/globals';
import { setHealSweeps } from './heal-sweeps.ts';

const volfileWith = (seconds: number): string => `volume v-replicate-0
    option heal-timeout ${seconds}
    option quorum-type auto
end-volume
`;

function server(files: Record<string, string>) {
  const local = {
    read: async (path: string) => files[path] ?? null,
    write: async (path: string, text: string) => void Object.assign(files, { [path]: text }),
  };
  return (interval: 'usual' | 'hourly') =>
    setHealSweeps(local, interval, { volfile: 'volfile', pidFile: 'pidFile' });
}

test('the interval changes once, and back', async () => {
  const files = { volfile: volfileWith(10) };
  const set = server(files);
  expect([await set('usual'), await set('hourly'), await set('hourly')]).toEqual([
    false,
    true,
    false,
  ]);
  expect(files.volfile).toBe(volfileWith(3600));
  expect([await set('usual'), files.volfile]).toEqual([true, volfileWith(10)]);
});

test("an operator's interval stays, and a server without a daemon needs nothing", async () => {
  for (const files of [{ volfile: volfileWith(100) }, {}])
    expect(await server(files)('hourly')).toBe(false);
});

test.each([
  ['the daemon', '/usr/sbin/glusterfs', 'SIGHUP'],
  ['no other process that has its number by now', 'sleep', 'SIGTERM'],
])('it signals %s', async (_what, argv0, signal) => {
  const child = spawn('bash', ['-c', 'echo; read -r _'], { argv0 });
  const exit = once(child, 'exit');
  // spawn returns in the middle of the exec, while the child's command line is still empty.
  await once(child.stdout, 'data');
  await server({ volfile: volfileWith(10), pidFile: `${child.pid}\n` })('hourly');
  child.kill();
  expect(await exit).toEqual([null, signal]);
});
