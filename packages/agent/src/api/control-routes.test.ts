import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { askControl } from '@krillmanager/peers/ask-control';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { openAutomation } from '../events/automation.ts';
import { controlRoutes } from './control-routes.ts';
import { listenForRoot } from './listen.ts';
import { httpServer } from './serve.ts';

test("the control socket is its owner's alone, and takes only a valid, newer order", async () => {
  const [local, clock] = [new FakeHostFiles(), { now: () => 1000 }];
  const actions = await openAutomation({ local, clock, isDiskStalled: () => false, log() {} });
  const socket = join(temporaryDirectory(), 'control');
  const readmitted: string[] = [];
  await using server = httpServer(
    controlRoutes(
      actions,
      async () => undefined,
      clock,
      (node) => readmitted.push(node),
    ),
  );
  await listenForRoot(server, socket);
  expect(statSync(socket).mode & 0o777).toBe(0o600);
  const ask = (path: string) => askControl({ local, addresses: () => [] }, null, path, socket);
  expect((await ask('/readmit?node=all')).status).toBe(400);
  await ask('/readmit?node=2001:db8::1');
  expect(readmitted).toEqual(['2001:db8::1']);
  const give = (order: object) =>
    ask(`/pause?${new URLSearchParams({ order: JSON.stringify(order) })}`);
  const pause = { version: 2, atMs: 0, untilMs: 2000, login: 'alice' };
  expect((await give({ ...pause, untilMs: 'ever' })).status).toBe(400);
  for (const order of [pause, { ...pause, version: 1, untilMs: null }])
    expect(JSON.parse((await give(order)).body)).toEqual({ pause, isOn: true });
});
