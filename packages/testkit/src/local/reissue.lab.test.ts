import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { ClockState } from '@krillmanager/core';
import { hourMs, minuteMs } from '@krillmanager/core';
import {
  findGone,
  findLostCas,
  findOtherParties,
  prepareData,
  readSchedulersTime,
} from '@krillmanager/krill-data';
import type { Places } from '@krillmanager/supervisor/paths';
import { placesBelow } from '@krillmanager/supervisor/paths';
import { clockOffsetMs } from '@krillmanager/supervisor/reissue/clock';
import { recordColdStart } from '@krillmanager/supervisor/reissue/reissue-record';
import { Reissuer } from '@krillmanager/supervisor/reissue/reissuer';
import { routerRequest } from '../../../audit/src/testing/programs.ts';
import { RelyingParty } from '../proof/relying-party.ts';
import { eventually, waitUntil } from '../proof/until.ts';
import { temporaryDirectory } from '../temporary-directory.ts';
import { startLocalNode } from './local-node.ts';

// Only Krill gets a wrong clock. The validators have the true one, and keep their caches throughout.

jest.setTimeout(10 * minuteMs);

const ends = new AsyncDisposableStack();
const never = new AbortController().signal;
let node: Awaited<ReturnType<typeof startLocalNode>>;
let krill: typeof node.krill;
let places: Places;
let validators: readonly RelyingParty[];
const krillc = (line: string): string => krill.krillc(...line.split(' '));
const roa = (verb: 'add' | 'remove', as: number) =>
  krillc(`roas update --ca benchmark-0 --${verb} 10.0.0.0/24=>${as}`);

beforeAll(async () => {
  const dir = temporaryDirectory();
  node = await startLocalNode(dir, { cas: 2, roas: 1 }, ends);
  krill = node.krill;
  const records = {
    clock: `${dir}/clock`,
    reissue: `${dir}/reissue`,
    reissueOrder: `${dir}/order`,
  };
  places = { ...placesBelow(dir), ...records, data: krill.data };
  validators = newValidators();
  await validatorsAgree();
});
afterAll(() => ends.disposeAsync());

async function restart(variables: Record<string, string> = {}, meanwhile = (): unknown => null) {
  await krill.stop();
  meanwhile();
  await prepareData(krill.data, { publishes: true, suspends: false }, never);
  krill = await node.startKrill(variables);
}

async function configured(): Promise<readonly string[]> {
  const roas = await Promise.all((await krill.api.cas()).map((ca) => krill.api.roas(ca)));
  return roas
    .flat()
    .map((each) => `${Object(each).prefix} => AS${Object(each).asn}`)
    .sort();
}

async function validatorsAgree(): Promise<void> {
  const wanted = String(await configured());
  for (const each of validators)
    await eventually(
      () => each.run(),
      ({ vrps }) => String(vrps) === wanted,
      minuteMs,
    );
}

/** @param aheadMs of Krill's clock */
async function awaitServed(aheadMs = 0): Promise<void> {
  const isDue = (path: string) =>
    Number(/\/(\d+)-[^/]+$/.exec(path)?.[1]) < Date.now() + aheadMs + 2000;
  for (const _ of ['first look', 'second look']) {
    await sleep(600);
    await waitUntil(() => !globSync(`${krill.data}/tasks/*/*`).some(isDue));
  }
  const { session, serial } = await krill.api.repositoryStats();
  const served = () => readFileSync(`${krill.data}/../../publish/rrdp/notification.xml`, 'utf8');
  await eventually(
    async () => served(),
    (text) => text.includes(`${session}/${serial}/`),
    minuteMs,
  );
}

/** The kinds of published file whose certificate is not valid yet. VRPs show neither ASPAs nor router keys. */
function postdatedKinds(): readonly string[] {
  const now = new Date().toISOString().replaceAll(/\D/g, '').slice(2, 14);
  const notBefore = (file: string) =>
    /(\d{12})Z..\d{12}Z/s.exec(readFileSync(file, 'latin1'))?.[1] ?? 'unknown';
  const files = globSync(`${krill.data}/repo/rsync/current/**/*.{asa,cer,mft,roa}`);
  return [
    ...new Set(files.filter((file) => notBefore(file) > now).map((file) => file.slice(-3))),
  ].sort();
}

const clockIs = (state: ClockState) =>
  writeFileSync(places.clock, JSON.stringify({ state, offsetMs: clockOffsetMs() }));
const newReissuer = () =>
  new Reissuer({ places, api: krill.api, publishes: true, say: () => undefined }, never);

const newValidators = (): readonly RelyingParty[] =>
  (['rpki-client', 'routinator'] as const).map((name) =>
    ends.adopt(new RelyingParty(name, 'rrdp', node.repository), (each) => each.remove()),
  );

test("after a revert, validators with any lead have Krill's ROAs at their next run", async () => {
  const { data } = krill;
  await restart({}, () => execFileSync('cp', ['-a', data, `${data}.snapshot`]));
  const ahead: RelyingParty[] = [];
  for (let lead = 0; lead <= 10; lead += 1) {
    if (lead > 0) roa('add', 65_100 + lead);
    await awaitServed();
    const pair = newValidators();
    for (const { vrps } of await Promise.all(pair.map((each) => each.run())))
      expect(vrps).toEqual(await configured());
    ahead.push(...pair);
  }
  await validatorsAgree();
  // Without its notification, krillsync takes the older serial, as if it had been reverted, too.
  const revert = `rm -r ${data}; mv ${data}.snapshot ${data}; rm ${data}/../../publish/rrdp/notification.xml`;
  await restart({}, () => execFileSync('sh', ['-c', revert]));
  clockIs('synchronised');
  await recordColdStart(places, never);
  roa('add', 65_111);
  await newReissuer().look();
  await awaitServed();
  const wanted = await configured();
  for (const each of [...ahead, ...validators]) expect((await each.run()).vrps).toEqual(wanted);
});

const addThroughApi = (asn: number) =>
  krill.api.updateRoas('benchmark-1', {
    added: [{ asn, prefix: '10.0.1.0/24', max_length: 24 }],
    removed: [],
  });

test('each manifest of a burst has a later date and signing time than the one before', async () => {
  const dates: string[][] = [];
  for (let asn = 65_200; asn < 65_210; asn += 1) {
    await addThroughApi(asn);
    const stored = readFileSync(`${krill.data}/ca_objects/benchmark-1.json`, 'utf8');
    const { base64 } = JSON.parse(stored).classes[0].keys.current_set.manifest;
    const der = Buffer.from(base64, 'base64').toString('latin1');
    dates.push([/\d{14}Z/.exec(der)?.[0] ?? '', der.match(/\d{12}Z/g)?.at(-1) ?? '']);
  }
  for (const each of [dates.map(([date]) => date), dates.map(([, signed]) => signed)])
    expect(each).toEqual([...new Set(each)].toSorted());
  await validatorsAgree();
});

test('Krill survives new sessions while it publishes', async () => {
  const changes = async () => {
    for (let asn = 65_300; asn < 65_320; asn += 1) await addThroughApi(asn);
  };
  const resets = async () => {
    for (let at = 0; at < 20; at += 1) await krill.api.resetSession();
  };
  await Promise.all([changes(), resets(), resets()]);
  await awaitServed();
  await validatorsAgree();
});

test.each([2, 48, 2400])(
  'after a clock that was %i hours ahead, all objects become valid',
  async (hours) => {
    const [faketime] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');
    await restart({
      LD_PRELOAD: `${process.env['LD_PRELOAD']} ${faketime}`,
      FAKETIME: `+${hours}h`,
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    });
    roa('add', 70_000 + hours);
    krillc(`aspas add --ca testbed --aspa AS${hours}=>AS64496`);
    krillc(
      `bgpsec add --ca testbed --asn AS${hours} --csr ${routerRequest(`${krill.data}-router`)}`,
    );
    krillc(`children update --ca testbed --child benchmark-0 --asn AS${hours} --ipv4 10.0.0.0/24`);
    krillc('bulk refresh');
    await awaitServed(hours * hourMs);
    expect(postdatedKinds()).toEqual(['asa', 'cer', 'mft', 'roa']);
    for (const each of validators) expect((await each.run()).vrps).not.toEqual(await configured());

    await restart();
    roa('add', 80_000 + hours);
    const reissuer = newReissuer();
    clockIs('unsynchronised');
    await reissuer.look();
    expect(reissuer.findings.faults).toMatchObject([{ code: 'clock-behind' }]);
    clockIs('synchronised');
    await reissuer.look();
    await validatorsAgree();
    expect(reissuer.findings).toEqual({ faults: [], notes: [] });
    expect(await readSchedulersTime(krill.data)).toBeLessThan(Date.now() + 1000);
    await awaitServed();
    expect(postdatedKinds()).toEqual([]);
  },
);

test('a restore does not name a deleted CA that it brings back', async () => {
  const [{ data }, backup] = [krill, `${krill.data}.backup`];
  await restart({}, () => execFileSync('cp', ['-a', data, backup]));
  krillc('delete --ca benchmark-1');
  await awaitServed();
  const address = 'https://krill.lab/';
  expect((await findOtherParties(data, address)).children).toEqual(['benchmark-1']);
  expect(await findGone(backup, await findOtherParties(backup, address), data)).toEqual([]);
  expect(await findLostCas(data, Date.now())).toEqual([]);
});

test('a CA without its directory is found, and the named commands finish its deletion', async () => {
  rmSync(`${krill.data}/cas/benchmark-0`, { recursive: true });
  expect(await findLostCas(krill.data, Date.now())).toEqual(['benchmark-0']);
  krillc('add --ca benchmark-0');
  krillc('delete --ca benchmark-0');
  expect(await findLostCas(krill.data, Date.now())).toEqual([]);
  krillc('children remove --ca testbed --child benchmark-0');
  krillc('pubserver publishers remove --publisher benchmark-0');
  await validatorsAgree();
});
