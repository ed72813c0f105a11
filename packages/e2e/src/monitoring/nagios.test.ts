import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { healthRoute } from '@krillmanager/agent/api/health-route';
import { httpServer } from '@krillmanager/agent/api/serve';
import { agentPort, type Ip } from '@krillmanager/core';
import { h1, h3, statusOf } from '@krillmanager/core/testing/three-nodes';
import { runProgram } from '@krillmanager/testkit/run-program';
import { blocksOf } from '../harness/manual.ts';

/** Debian's plugins, unpacked by scripts/bootstrap. */
const unpacked = join(
  process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
  'krillmanager/monitoring-plugins/root',
);
const [recipe = ''] = blocksOf('monitoring.md', 'text', 'Nagios');

const running = (ip: Ip) => {
  const names = ['nginx', 'rsyncd', 'krillsync', ...(ip === h1 ? ['krill'] : [])];
  return statusOf(ip, {
    parts: names.map((name) => ({ name, id: name, running: true, healthy: true })),
  });
};

test.each([
  ['a healthy cluster', null, true, 0, 'HTTP OK'],
  ['a node that is down', h3, true, 2, 'HTTP CRITICAL.* 503 '],
  ['an address outside access.monitoring', null, false, 2, 'HTTP CRITICAL.* 403 '],
])("the manual's command for Nagios reports %s", async (_, down, isAdmitted, code, output) => {
  const route = healthRoute({
    status: async () => running(h1),
    agents: { plainStatus: async (ip) => (ip === down ? null : { unverified: running(ip) }) },
    clock: Date,
  });
  const server = httpServer(route, () => isAdmitted);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const [program = '', ...argv] = (/command_line +(.*)/.exec(recipe)?.[1] ?? '')
    .replace(String(agentPort), String((server.address() as AddressInfo).port))
    .replace('$HOSTADDRESS$', '127.0.0.1')
    .split(' ');
  const result = await runProgram(join(unpacked, program), argv, {
    timeoutMs: 60_000,
    env: {},
  }).finally(() => server.close());
  expect(result).toMatchObject({ code, stdout: expect.stringMatching(output) });
});
