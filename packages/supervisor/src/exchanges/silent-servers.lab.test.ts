import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { TLSSocket } from 'node:tls';
import { afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { hourMs, minuteMs } from '@krillmanager/core';
import {
  issuingTasks,
  outdateManifests,
  readPending,
  readRunningTasks,
  runTasksNow,
} from '@krillmanager/krill-data';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import { waitUntil } from '@krillmanager/testkit/until';
import { krillBuild } from '../testing/krill-build.ts';
import { passesSoon, startRelayedKrill } from '../testing/relayed-krill.ts';
import { exchangePostponer } from '../unpatched/postpone-exchanges.ts';

jest.setTimeout(20 * minuteMs);
beforeAll(() => void [krillBuild(), krillBuild('unpatched')], 60 * minuteMs);

let ends = new AsyncDisposableStack();
afterEach(async () => {
  await ends.disposeAsync();
  ends = new AsyncDisposableStack();
});

const never = new AbortController().signal;
/** As a test, Krill repeats a failed request after 5 s. */
const start = (options: Parameters<typeof startRelayedKrill>[1] = {}) =>
  startRelayedKrill(ends, { environment: { KRILL_TEST: 'true' }, ...options });

const members = (count: number) => Array.from({ length: count }, (_, n) => `member${n}`);

test('a silent parent of 20 CAs delays only the requests to it', async () => {
  const krill = await start();
  const [rir, otherRir] = [await krill.relay(), await krill.relay()];
  const cas = members(20);
  await krill.addCas(cas, { parent: rir.host });
  await krill.addCas(['other'], { parent: otherRir.host });
  rir.silence();
  await krill.api.syncAll('parent');
  await rir.holdsOne();

  const all = [...cas, 'other', 'benchmark-0'];
  await krill.publishes(all, await krill.addRoas(all, 64500));
  await (await OutsidePublisher.add(krill.socket, 'customer')).publish({ 'a.roa': 200 });
  await krill.publishes(['customer'], 'a.roa');
  await runTasksNow(krill.data, [issuingTasks.cas], AbortSignal.timeout(2 * minuteMs));
  // This also schedules the task that is running.
  await krill.grantAsn([...cas, 'other']);
  await krill.haveAsn(['other']);
  await rir.holdsOne();

  const faults = krill.watch();
  await passesSoon(async () =>
    expect(await faults()).toMatch(
      new RegExp(`^Krill's CA member\\d+ .* its parent testbed: ${rir.host} has not answered.*$`),
    ),
  );
  rir.drop();
  await rir.holdsOne();
  expect(await faults(1)).toContain('its parent testbed');
  rir.answer();
  await krill.haveAsn(cas);
  await passesSoon(async () => expect(await faults(1)).toBe(''));
});

test('with the usual timeout, a parent may take three minutes', async () => {
  const krill = await start({ keys: {} });
  const rir = await krill.relay();
  await krill.addCas(['member'], { parent: rir.host });
  rir.silence();
  await krill.grantAsn(['member']);
  await rir.holdsOne();
  const [first] = rir.held();
  await sleep(3 * minuteMs);
  expect(rir.held()).toContain(first);
  rir.answer();
  await krill.haveAsn(['member']);
});

test('a silent repository delays only its CAs, and a crash or a late answer loses nothing', async () => {
  const krill = await start();
  const repository = await krill.relay();
  // With more than five CAs, a starting Krill relies on its stored tasks.
  const cas = members(4);
  await krill.addCas(cas, { repository: repository.host });
  repository.silence();
  const first = await krill.addRoas(cas, 64500);
  await repository.holdsOne();
  await krill.publishes(['benchmark-0'], await krill.addRoas(['benchmark-0'], 64500));
  expect(await krill.watch()()).toContain(`its repository: ${repository.host} has not answered`);
  await krill.crash();
  await repository.holdsOne();
  repository.answer();
  await krill.publishes(cas, first);

  repository.silence();
  await krill.addRoas(cas, 64501);
  await repository.holdsOne();
  const last = await krill.addRoas(cas, 64502);
  await repository.holdsOne();
  repository.answer();
  await krill.publishes(cas, last);
});

test('a TLS handshake goes on while Krill renews the manifests of 100 CAs', async () => {
  const krill = await start({ cas: 100 });
  const rir = await krill.relay();
  const [key, cert] = ['key', 'cert'].map((name) => readFileSync(`${krill.data}/ssl/${name}.pem`));
  const shakeHands = (socket: Socket) =>
    rir.server.emit('connection', new TLSSocket(socket, { isServer: true, key, cert }));
  const front = createServer(shakeHands).listen(0, '127.0.0.1');
  ends.defer(() => void front.close());
  await once(front, 'listening');
  await krill.addCas(['member'], {
    parent: `https://localhost:${(front.address() as AddressInfo).port}`,
  });
  await krill.settle();

  front.off('connection', shakeHands);
  const [[socket]] = await Promise.all([
    once(front, 'connection'),
    krill.api.sync('member', 'parents'),
  ]);
  for (const ca of await krill.api.cas())
    await outdateManifests(krill.data, ca, { least: 0, renewalMs: 8 * hourMs }, never);
  const renewal = runTasksNow(krill.data, [issuingTasks.cas], never);
  const isRenewing = async () =>
    (await readRunningTasks(krill.data)).some(({ kind }) => kind === issuingTasks.cas);
  await waitUntil(isRenewing);
  // A real server gives up if the client's answer comes only after a long task.
  shakeHands(socket);
  await once(rir.server, 'request');
  const cameInTime = await isRenewing();
  await renewal;
  expect(cameInTime).toBe(true);
});

test('a CA whose parent gets another server no longer waits for the silent one', async () => {
  const krill = await start();
  const [former, current] = [await krill.relay(), await krill.relay()];
  await krill.addCas(['member'], { parent: former.host });
  former.silence();
  await krill.grantAsn(['member']);
  await former.holdsOne();
  const contact = await krill.api.parent('member', 'testbed');
  const service_uri = contact.service_uri.replace(former.host, current.host);
  await krill.api.addParent('member', 'testbed', { ...contact, service_uri });
  await krill.haveAsn(['member']);
});

test('an unpatched Krill takes over the queue, and publishes after one timeout', async () => {
  const krill = await start();
  const rir = await krill.relay();
  const cas = members(3);
  await krill.addCas(cas, { parent: rir.host });
  rir.silence();
  await krill.grantAsn(cas);
  await rir.holdsOne();
  // Not as a test, because an early repetition would block it again.
  await krill.crash({ which: 'unpatched' });
  await rir.holdsOne();
  const roa = await krill.addRoas(['benchmark-0'], 64500);
  const faults = await krill.watch()();
  expect(faults).toContain(`waits for its parent testbed at ${rir.host}`);
  expect(faults).not.toContain('benchmark-0');

  const postpone = exchangePostponer(krill.supervised, never);
  await postpone();
  await postpone();
  rir.drop();
  await krill.publishes(['benchmark-0'], roa);
  await passesSoon(async () => {
    const tasks = [...(await readPending(krill.data)), ...(await readRunningTasks(krill.data))];
    for (const ca of cas)
      expect(tasks.map(({ kind }) => kind)).toContain(`sync_${ca}_with_parent_testbed`);
  });
  rir.answer();
  await krill.api.syncAll('parent');
  await krill.haveAsn(cas);
});
