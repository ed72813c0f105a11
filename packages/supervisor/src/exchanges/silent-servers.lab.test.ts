import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { describeFault, minuteMs } from '@krillmanager/core';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import {
  issuingTasks,
  openSnapshot,
  prepareData,
  readNotification,
  readPending,
  readRunning,
  runTasksNow,
} from '@krillmanager/krill-data';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import { eventually } from '@krillmanager/testkit/until';
import { checkup } from '../checkup.ts';
import { krillCapabilities } from '../krill-capabilities.ts';
import { serviceUriOf } from '../krill-configuration.ts';
import { placesBelow } from '../paths.ts';
import { lateChecks } from '../policy.ts';
import { krillBuild } from '../testing/krill-build.ts';
import { settingsWith, startLocalKrill, useRealKrill } from '../testing/local-krill.ts';
import { exchangePostponer } from '../unpatched/postpone-exchanges.ts';

jest.setTimeout(20 * minuteMs);
beforeAll(() => void [krillBuild(), krillBuild('unpatched')], 60 * minuteMs);

let ends = new AsyncDisposableStack();
afterEach(async () => {
  await ends.disposeAsync();
  ends = new AsyncDisposableStack();
});

const never = new AbortController().signal;
const passesSoon = (check: () => Promise<void>) => eventually(check, () => true, 6 * minuteMs);

/** Another server, as Krill sees it. It passes requests back to Krill, or holds them. */
async function startRelay(socketPath: string) {
  const held = new Set<{ pass(): void; drop(): void }>();
  let isSilent = false;
  const server = createServer(async (question, answer) => {
    const drop = () => void answer.destroy();
    const body = await buffer(question).catch(drop);
    const { url: path, method, headers } = question;
    const pass = () =>
      request({ socketPath, path, method, headers, agent: false }, (reply) =>
        reply.pipe(answer.writeHead(reply.statusCode ?? 500)),
      )
        .on('error', drop)
        .end(body);
    const call = { pass, drop };
    answer.on('close', () => held.delete(call));
    if (isSilent) held.add(call);
    else pass();
  }).listen(0, '127.0.0.1');
  ends.defer(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const release = (how: 'pass' | 'drop') => {
    for (const call of held) call[how]();
    held.clear();
  };
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    holdsOne: () => passesSoon(async () => expect(held.size).toBe(1)),
    held: () => [...held],
    silence: () => {
      isSilent = true;
    },
    /** For Krill, the same as its timeout. */
    drop: () => release('drop'),
    close: () => server.close().closeAllConnections(),
    answer: () => {
      isSilent = false;
      release('pass');
    },
  };
}

/** By default, this test bed's requests never time out, so that no test passes by waiting. */
async function start(limits: object = { post_protocol_msg_timeout_seconds: 3600 }) {
  const dir = mkdtempSync('/tmp/silent-');
  ends.defer(() => rmSync(dir, { recursive: true, force: true }));
  // As a test, Krill repeats a failed request after 5 s. That would block the unpatched one again.
  const settings = settingsWith({ environment: { KRILL_TEST: 'true' } });
  const launch = (which?: 'unpatched') => {
    useRealKrill(which);
    return startLocalKrill(which ? settingsWith({}) : settings, dir, limits);
  };
  let krill = await launch();
  ends.defer(async () => void (await krill.stop()));
  const { data, socket } = krill;
  const api = krillApi(overSocket(socket, 2 * minuteMs));
  const xml = join(dir, 'xml');
  const run = async (line: string, host?: string) => {
    const env = { ...process.env, KRILL_CLI_SERVER: `unix://${socket}` };
    const { stdout } = await promisify(execFile)('krillc', line.split(' '), { env });
    writeFileSync(xml, host ? stdout.replace('https://krill.lab', `http://${host}`) : stdout);
    return stdout;
  };
  const publishes = (cas: readonly string[], end: string) =>
    passesSoon(async () => {
      await using snapshot = await openSnapshot(data, (await readNotification(data)) ?? '');
      const uris = snapshot.objects.map(({ uri }) => uri).filter((uri) => uri.endsWith(end));
      expect(cas.filter((ca) => !uris.some((uri) => uri.includes(`/${ca}/`)))).toEqual([]);
    });
  const supervised = {
    api,
    places: { ...placesBelow(dir), data },
    serviceUri: serviceUriOf(settings),
    say() {},
  };
  return {
    api,
    data,
    socket,
    run,
    xml,
    publishes,
    supervised,
    addCas: async (cas: readonly string[], hosts: { parent?: string; repository?: string }) => {
      for (const ca of cas) {
        await run(`add --ca ${ca}`);
        await run(`repo request --ca ${ca}`);
        await run(`pubserver publishers add --request ${xml}`, hosts.repository);
        await run(`repo configure --ca ${ca} --response ${xml}`);
        await run(`parents request --ca ${ca}`);
        await run(
          `children add --ca testbed --child ${ca} --ipv4 10.0.0.0/24 --request ${xml}`,
          hosts.parent,
        );
        await run(`parents add --ca ${ca} --parent testbed --response ${xml}`);
      }
      await publishes(cas, '.mft');
    },
    /** @returns the name of their files */
    addRoas: async (cas: readonly string[], asn: number) => {
      for (const ca of cas) await run(`roas update --ca ${ca} --add 10.0.0.0/24-24=>${asn}`);
      return `${Buffer.from(`10.0.0.0/24-24 => ${asn}`).toString('hex')}.roa`;
    },
    keyState: async (ca: string) =>
      /"keys": \{\s*"(\w+)"/.exec(await run(`--format json show --ca ${ca}`))?.[1],
    /** Only a request to the parent brings it. */
    haveAsn: (cas: readonly string[]) =>
      passesSoon(async () => {
        for (const ca of cas) expect((await api.ca(ca)).resources.asn).toBe('AS1');
      }),
    grantAsn: async (cas: readonly string[]) => {
      for (const ca of cas)
        await run(`children update --ca testbed --child ${ca} --ipv4 10.0.0.0/24 --asn AS1`);
    },
    crash: async (next?: 'unpatched') => {
      await krill.stop();
      rmSync(join(data, 'repo/rsync'), { recursive: true, force: true });
      await prepareData(data, { publishes: true, suspends: false }, never);
      krill = await launch(next);
    },
    watch: () => {
      const look = checkup(
        { ...supervised, can: krillCapabilities(), publishes: true, delayMs: 0 },
        0,
      );
      return async (looks = lateChecks) => {
        for (let count = 1; count < looks; count++) await look();
        return (await look())?.map(describeFault).join('\n');
      };
    },
  };
}

const members = (count: number) => Array.from({ length: count }, (_, n) => `member${n}`);

test('a silent parent of 20 CAs delays only the requests to it', async () => {
  const krill = await start();
  const [rir, otherRir] = [await startRelay(krill.socket), await startRelay(krill.socket)];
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
  const krill = await start({});
  const rir = await startRelay(krill.socket);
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
  const repository = await startRelay(krill.socket);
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

test('an old key is revoked only after its CA has published, unless it leaves a dead repository', async () => {
  const krill = await start();
  const repository = await startRelay(krill.socket);
  const reaches = (state: string) =>
    passesSoon(async () => expect(await krill.keyState('member')).toBe(state));
  await krill.addCas(['member'], { repository: repository.host });
  await krill.run('keyroll init --ca member');
  await reaches('roll_new');
  repository.silence();
  await krill.run('keyroll activate --ca member');
  for (const asn of [64500, 64501]) {
    await repository.holdsOne();
    // Tasks run in their order, so the one for the parent has had its turn after this.
    await krill.publishes(['benchmark-0'], await krill.addRoas(['benchmark-0'], asn));
    expect(await krill.keyState('member')).toBe('roll_old');
    repository.drop();
  }
  await repository.holdsOne();
  expect(await krill.keyState('member')).toBe('roll_old');
  repository.answer();
  await reaches('active');

  repository.close();
  await krill.run('repo request --ca member');
  const { host } = await startRelay(krill.socket);
  await krill.run(`pubserver publishers add --publisher moved --request ${krill.xml}`, host);
  await krill.run(`repo configure --ca member --response ${krill.xml}`);
  await reaches('roll_new');
  await krill.run('keyroll activate --ca member');
  await reaches('active');
  await krill.publishes(['moved'], await krill.addRoas(['member'], 64500));
});

test('an unpatched Krill takes over the queue, and publishes after one timeout', async () => {
  const krill = await start();
  const rir = await startRelay(krill.socket);
  const cas = members(3);
  await krill.addCas(cas, { parent: rir.host });
  rir.silence();
  await krill.grantAsn(cas);
  await rir.holdsOne();
  await krill.crash('unpatched');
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
    const tasks = [...(await readPending(krill.data)), ...(await readRunning(krill.data))];
    for (const ca of cas)
      expect(tasks.map(({ kind }) => kind)).toContain(`sync_${ca}_with_parent_testbed`);
  });
  rir.answer();
  await krill.api.syncAll('parent');
  await krill.haveAsn(cas);
});
