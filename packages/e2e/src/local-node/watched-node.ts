import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect } from '@jest/globals';
import { type ClockState, hourMs, minuteMs } from '@krillmanager/core';
import { prepareData } from '@krillmanager/krill-data';
import { krillCapabilities } from '@krillmanager/supervisor/krill/krill-capabilities';
import { type KrillPaths, krillPathsBelow } from '@krillmanager/supervisor/paths';
import { clockOffsetMs } from '@krillmanager/supervisor/reissue/clock';
import { reissueCas } from '@krillmanager/supervisor/reissue/reissue-cas';
import { recordColdStart } from '@krillmanager/supervisor/reissue/reissue-record';
import { Reissuer } from '@krillmanager/supervisor/reissue/reissuer';
import { RelyingParty } from '@krillmanager/testkit/relying-party';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
import { startLocalNode } from './local-node.ts';

/** One node on loopback for the tests of a file, and two validators that keep their caches throughout. */
export function watchedNode(which?: 'unpatched') {
  const ends = new AsyncDisposableStack();
  const never = new AbortController().signal;
  let node: Awaited<ReturnType<typeof startLocalNode>>;
  let krill: typeof node.krill;
  let paths: KrillPaths;
  let validators: readonly RelyingParty[];
  const krillc = (line: string): string => krill.krillc(...line.split(' '));
  const roa = (verb: 'add' | 'remove', as: number) =>
    krillc(`roas update --ca benchmark-0 --${verb} 10.0.0.0/24=>${as}`);

  beforeAll(async () => {
    const dir = temporaryDirectory();
    node = await startLocalNode(dir, { cas: 2, roas: 1 }, ends, which);
    krill = node.krill;
    const records = {
      clock: `${dir}/clock`,
      reissue: `${dir}/reissue`,
      reissueOrder: `${dir}/order`,
    };
    paths = { ...krillPathsBelow(dir), ...records, data: krill.data };
    validators = newValidators();
    await validatorsAgree();
  });
  afterAll(() => ends.disposeAsync());

  async function restart(variables: Record<string, string> = {}, meanwhile = (): unknown => null) {
    await krill.stop();
    await meanwhile();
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

  const clockIs = (state: ClockState) =>
    writeFileSync(paths.clock, JSON.stringify({ state, offsetMs: clockOffsetMs() }));
  const supervision = () => ({
    paths,
    api: krill.api,
    can: krillCapabilities(),
    renewalMs: 8 * hourMs,
    publishes: true,
    log: () => undefined,
  });
  const newReissuer = () =>
    new Reissuer({ ...supervision(), reissue: reissueCas(supervision(), never) }, never);

  const newValidators = (): readonly RelyingParty[] =>
    (['rpki-client', 'routinator'] as const).map((name) =>
      ends.adopt(new RelyingParty(name, 'rrdp', node.repository), (each) => each.remove()),
    );

  /** Validators with any lead have Krill's ROAs at their next run. */
  async function expectRevertRepaired(): Promise<void> {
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
    clockIs('synchronised');
    await restart({}, async () => {
      execFileSync('sh', ['-c', revert]);
      await recordColdStart(paths, 'of a revert', never);
    });
    roa('add', 65_111);
    await newReissuer().poll();
    await awaitServed();
    const wanted = await configured();
    for (const each of [...ahead, ...validators]) expect((await each.run()).vrps).toEqual(wanted);
  }

  const addThroughApi = (asn: number) =>
    krill.api.updateRoas('benchmark-1', {
      added: [{ asn, prefix: '10.0.1.0/24', max_length: 24 }],
      removed: [],
    });

  return {
    krill: () => krill,
    validators: () => validators,
    supervision,
    krillc,
    roa,
    addThroughApi,
    restart,
    configured,
    validatorsAgree,
    awaitServed,
    clockIs,
    newReissuer,
    expectRevertRepaired,
  };
}
