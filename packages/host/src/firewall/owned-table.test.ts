/* The kernel says whether a barred brick is reached, in a network namespace. */
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { execa } from 'execa';
import type { Argv } from '../programs/start-program.ts';
import { readInputChains } from './foreign/read-firewalls.ts';
import { ownedTable } from './owned-table.ts';
import { barredBrickRules, ownedBarRules } from './storage-rules.ts';

// In a container, even root gets no network namespace.
const { failed } = await execa('unshare', ['--net', 'nft', 'list', 'ruleset'], { reject: false });
const describeIfNetns = failed ? describe.skip : describe;

const barOf = (node: string) => ({ nodes: [parseIp(node)], clients: [] });

const connect = `import socket
server = socket.create_server(('', 49152))
for node in '127.0.0.2', '127.0.0.3':
  try: socket.create_connection((node, 49152), 30, ('127.0.0.1', 1000 + int(node[-1]))); print(node)
  except OSError: pass`;

describeIfNetns('the rules of a bar', () => {
  let enter: Argv;
  let leave: () => void;
  let hold: ReturnType<typeof ownedTable>;
  const run = async (argv: Argv, input = '') =>
    (await execa(enter[0], [...enter.slice(1), ...argv], { input })).stdout;
  const reachedBricks = async () => (await run(['python3', '-c', connect])).split('\n');
  const reload = () => run(['nft', 'flush', 'ruleset']);

  beforeEach(async () => {
    const script = 'ip link set lo up; sysctl -qw net.ipv4.tcp_max_tw_buckets=0; echo; exec cat';
    const namespace = execa('unshare', ['--net', 'sh', '-c', script], { reject: false });
    await once(namespace.stdout, 'data');
    enter = ['nsenter', `--net=/proc/${namespace.pid}/ns/net`];
    leave = () => namespace.stdin.end();
    hold = ownedTable('inet krillmanager_test', [...enter, 'nft']);
  });
  afterEach(async () => {
    await hold(null);
    leave();
  });

  test('are lifted by a reload of the firewall, unless they are held', async () => {
    await run(['nft', '-f', '-'], barredBrickRules(barOf('127.0.0.3')));
    expect(await reachedBricks()).toEqual(['127.0.0.2']);
    await reload();
    expect(await reachedBricks()).toEqual(['127.0.0.2', '127.0.0.3']);
    await hold(ownedBarRules(barOf('127.0.0.3')));
    await reload();
    expect(await reachedBricks()).toEqual(['127.0.0.2']);
  });

  test('follow a change, and end with the bar', async () => {
    await hold(ownedBarRules(barOf('127.0.0.3')));
    await hold(ownedBarRules(barOf('127.0.0.2')));
    expect(await reachedBricks()).toEqual(['127.0.0.3']);
    await hold(ownedBarRules({ nodes: [], clients: [] }));
    expect(await run(['nft', 'list', 'tables'])).toBe('');
  });

  test('come back after their holder was killed', async () => {
    const rules = ownedBarRules(barOf('127.0.0.3'));
    await hold(rules);
    const holder = ['--parent', String(process.pid), '--full', '^nft --interactive'];
    process.kill(Number((await execa('pgrep', holder)).stdout), 'SIGKILL');
    await eventually(
      () => hold(rules).then(reachedBricks),
      (reached) => reached.length === 1,
      30_000,
    );
    expect(await reachedBricks()).toEqual(['127.0.0.2']);
  });

  test('do not hide the firewalls of others', async () => {
    await hold(ownedBarRules(barOf('127.0.0.3')));
    await run(['iptables-nft', '-P', 'INPUT', 'DROP']);
    expect(await readInputChains(run, '/nowhere')).toMatchObject([{ title: 'ip filter INPUT' }]);
  });

  test('that nft refuses are an error', async () => {
    await expect(hold('chain input { nonsense }')).rejects.toThrow(/does not make .*: Error: /);
  });
});
