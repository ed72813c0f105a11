import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, rmSync } from 'node:fs';
import { expect, jest, test } from '@jest/globals';
import { routerRequest } from '@krillmanager/audit/testing/programs';
import { hourMs, minuteMs } from '@krillmanager/core';
import {
  findGone,
  findLostCas,
  findOtherParties,
  readSchedulersTime,
} from '@krillmanager/krill-data';
import { shiftedClock } from './local-node.ts';
import { watchedNode } from './watched-node.ts';

// Only Krill gets a wrong clock. The validators have the true one.

jest.setTimeout(10 * minuteMs);

const node = watchedNode();
const { krill, krillc, roa, addThroughApi, restart, configured } = node;
const { validators, validatorsAgree, awaitServed, clockIs, newReissuer } = node;

/** The kinds of published file whose certificate is not valid yet. VRPs show neither ASPAs nor router keys. */
function postdatedKinds(): readonly string[] {
  const now = new Date().toISOString().replaceAll(/\D/g, '').slice(2, 14);
  const notBefore = (file: string) =>
    /(\d{12})Z..\d{12}Z/s.exec(readFileSync(file, 'latin1'))?.[1] ?? 'unknown';
  const files = globSync(`${krill().data}/repo/rsync/current/**/*.{asa,cer,mft,roa}`);
  return [
    ...new Set(files.filter((file) => notBefore(file) > now).map((file) => file.slice(-3))),
  ].sort();
}

test("after a revert, validators with any lead have Krill's ROAs at their next run", () =>
  node.expectRevertRepaired());

test('the list of published files is complete again after its record was lost', async () => {
  await restart({}, () => rmSync(`${krill().data}/status`, { recursive: true }));
  roa('add', 65_199);
  await awaitServed();
  const { published } = JSON.parse(krillc('--format json repo status --ca benchmark-0'));
  const files = globSync(`${krill().data}/repo/rsync/current/benchmark-0/*/*`);
  expect(published).toHaveLength(files.length);
});

test('each manifest of a burst has a later date and signing time than the one before', async () => {
  const dates: string[][] = [];
  for (let asn = 65_200; asn < 65_210; asn += 1) {
    await addThroughApi(asn);
    const stored = readFileSync(`${krill().data}/ca_objects/benchmark-1.json`, 'utf8');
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
    for (let at = 0; at < 20; at += 1) await krill().api.resetSession();
  };
  await Promise.all([changes(), resets(), resets()]);
  await awaitServed();
  await validatorsAgree();
});

test.each([2, 48, 2400])(
  'after a clock that was %i hours ahead, all objects become valid',
  async (hours) => {
    await restart(shiftedClock(hours));
    roa('add', 70_000 + hours);
    krillc(`aspas add --ca testbed --aspa AS${hours}=>AS64496`);
    krillc(
      `bgpsec add --ca testbed --asn AS${hours} --csr ${routerRequest(`${krill().data}-router`)}`,
    );
    krillc(`children update --ca testbed --child benchmark-0 --asn AS${hours} --ipv4 10.0.0.0/24`);
    krillc('bulk refresh');
    await awaitServed(hours * hourMs);
    expect(postdatedKinds()).toEqual(['asa', 'cer', 'mft', 'roa']);
    for (const each of validators())
      expect((await each.run()).vrps).not.toEqual(await configured());

    await restart();
    roa('add', 80_000 + hours);
    const reissuer = newReissuer();
    clockIs('unsynchronised');
    await reissuer.poll();
    expect(reissuer.findings.faults).toMatchObject([{ code: 'clock-behind' }]);
    clockIs('synchronised');
    await reissuer.poll();
    await validatorsAgree();
    expect(reissuer.findings).toEqual({ faults: [], notes: [] });
    expect(await readSchedulersTime(krill().data)).toBeLessThan(Date.now() + 1000);
    await awaitServed();
    expect(postdatedKinds()).toEqual([]);
  },
);

test('a restore does not name a deleted CA that it brings back', async () => {
  const [{ data }, backup] = [krill(), `${krill().data}.backup`];
  await restart({}, () => execFileSync('cp', ['-a', data, backup]));
  krillc('delete --ca benchmark-1');
  await awaitServed();
  const address = 'https://krill.lab/';
  expect((await findOtherParties(data, address)).children).toEqual(['benchmark-1']);
  expect(await findGone(backup, await findOtherParties(backup, address), data)).toEqual([]);
  expect(await findLostCas(data, Date.now())).toEqual([]);
});

test('a CA without its directory is found, and the named commands finish its deletion', async () => {
  rmSync(`${krill().data}/cas/benchmark-0`, { recursive: true });
  expect(await findLostCas(krill().data, Date.now())).toEqual(['benchmark-0']);
  krillc('add --ca benchmark-0');
  krillc('delete --ca benchmark-0');
  expect(await findLostCas(krill().data, Date.now())).toEqual([]);
  krillc('children remove --ca testbed --child benchmark-0');
  krillc('pubserver publishers remove --publisher benchmark-0');
  await validatorsAgree();
});
