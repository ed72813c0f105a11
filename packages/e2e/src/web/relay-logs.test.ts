import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';

const program = `${import.meta.dirname}/../../../../docker/base/relay-logs`;

function relay(script: string, cwd = temporaryDirectory()) {
  const child = spawn(program, ['fifo', 'log', 'sh', '-c', script], { cwd });
  const errors: string[] = [];
  child.stderr.on('data', (chunk) => errors.push(String(chunk)));
  const read = (name: string) => readFileSync(`${cwd}/${name}`, 'utf8');
  return { child, errors, read, ended: once(child, 'close').then(([code]) => code) };
}

test('all lines but the empty ones are written before it exits with the code of its program', async () => {
  const { ended, errors, read } = relay(
    'touch log; echo >fifo; seq 200000 | tee expected >fifo; echo why >&2; exit 3',
  );
  expect(await ended).toBe(3);
  expect(read('log') === read('expected')).toBe(true);
  expect(errors.join('')).toBe('why\n');
});

test('a rotated log needs no signal', async () => {
  const { ended, read } = relay(
    'echo a >fifo; until [ -s log ]; do sleep 0.05; done; mv log old; echo b >fifo; sleep 0.1; touch new; mv new log',
  );
  await ended;
  expect([read('old'), read('log')]).toEqual(['a\n', 'b\n']);
});

test('a log that takes no lines is named once, and the lost lines are counted', async () => {
  const { child, ended, errors, read } = relay(
    'mkdir log; seq 3 >fifo; read _; rmdir log; touch log; echo kept >fifo',
  );
  await waitUntil(() => errors.length > 0, 'the failure is reported').finally(() =>
    child.stdin.end(),
  );
  await ended;
  expect(read('log')).toBe('kept\n');
  expect(errors.join('').split('\n')).toEqual([
    'relay-logs: cannot write log: Is a directory. Its lines are dropped',
    'relay-logs: 3 lines were dropped, because log took no writes',
    '',
  ]);
});

test('a full disk is reported', async () => {
  const { ended, errors } = relay('ln -s /dev/full log; echo a >fifo');
  await ended;
  expect(errors.join('')).toContain('cannot write log: No space left on device');
});

test.each(['HUP', 'QUIT', 'TERM'] as const)('the program gets SIG%s', async (signal) => {
  const { child, ended } = relay(
    `trap 'exit 7' ${signal}; echo ready >&2; while :; do sleep 0.05; done`,
  );
  await once(child.stderr, 'data');
  child.kill(`SIG${signal}`);
  expect(await ended).toBe(7);
});

test('the program goes on while both logs hang, and each line is written or counted', async () => {
  const directory = temporaryDirectory();
  // Until it has a reader, it blocks as a frozen disk does.
  execFileSync('mkfifo', [`${directory}/log`]);
  const script = 'seq -f %099g 200000 >fifo; seq -f %099g 30000 >&2; echo done; read _';
  const { child, errors, ended } = relay(script, directory);
  child.stderr.pause();
  await once(child.stdout, 'data');
  child.stderr.resume();
  let bytes = 0;
  const log = new Socket({ fd: openSync(`${directory}/log`, 'r+') }).on('data', ({ length }) => {
    bytes += length;
  });
  const dropped = () =>
    Number(/: (\d+) lines were dropped, because log/.exec(errors.join(''))?.[1]);
  await waitUntil(
    async () => bytes / 100 + dropped() === 200_000,
    'each line is written or counted',
  );
  expect(dropped()).toBeGreaterThan(50_000);
  child.stdin.end();
  await ended;
  log.destroy();
});

test('error lines lose their query strings, also one that is written in two parts', async () => {
  const { ended, errors } = relay(
    `printf 'request: "GET /a?token=x' >&2; sleep 0.1; echo 'y HTTP/2.0", referrer: "/?b="c"&d"' >&2`,
  );
  await ended;
  expect(errors.join('')).toBe('request: "GET /a?[removed] HTTP/2.0", referrer: "/?[removed]"\n');
});
