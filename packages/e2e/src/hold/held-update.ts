import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { CaAudit, HeldUpdate } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { runningFort } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';
import { describeNewNodes } from './new-nodes.ts';

const timeoutMs = 60_000;
/**
 * A CA of the test bed with its manifest, its CRL and ten ROAs. No other CA has ROAs in its
 * network.
 */
const victim = { ca: 'benchmark-9', network: '10.0.9.' } as const;
const noticed =
  /^10 of \d+ ROA payloads would vanish, such as 10\.0\.9\..*benchmark-9.*, so serial \d+ is held; it is published by itself at 20\S+Z; if Krill is right, run "krillmanager accept"\. If not, .* backup from before 20/;

/** Krill removes a whole CA. Clients must not see this before an operator accepts it. */
export function describeHeldUpdate(cluster: Cluster): void {
  const { lab } = cluster;
  let hosts: readonly LabHost[];
  let before: readonly string[];
  let serial: number;
  let fort: ReturnType<typeof runningFort> | undefined;

  const accept = (host: LabHost, ...options: readonly string[]) =>
    lab.tryExec(host, ['krillmanager', 'accept', ...options]);
  const nodes = async () => (await cluster.status('h1')).nodes;
  const { vrpsOn } = cluster;

  /** Every node must serve the old version and report the held update. */
  async function isHeld(): Promise<void> {
    for (const { serial: shown, problems } of await nodes()) {
      // On a busy machine, status may also report that the Swarm has no leader for a moment.
      expect(problems).toContainEqual(expect.stringMatching(noticed));
      expect(shown).toBe(serial);
    }
  }

  describe('an update that removes a whole CA', () => {
    beforeAll(async () => {
      const found = await nodes();
      hosts = found.map(({ ip }) => cluster.hostOf(ip));
      serial = found[0]?.serial ?? 0;
      before = await vrpsOn('h1');
      await cluster.krillc('h1', 'pubserver', 'publishers', 'remove', '--publisher', victim.ca);
      const isNoticed = (all: typeof found) =>
        all.every(({ problems }) => problems.some((problem) => noticed.test(problem)));
      await eventually(nodes, isNoticed, timeoutMs);
      fort = runningFort(cluster.repositoryAt(cluster.ip('h1')), 18_323);
      await eventually(fort.vrps, (vrps) => vrps.length === before.length, timeoutMs);
    }, 3 * timeoutMs);

    afterAll(() => fort?.stop());

    test('is held on all nodes: relying parties see no change, and status says what to do', async () => {
      await isHeld();
      for (const host of hosts) expect(await vrpsOn(host)).toEqual(before);
      const { code, stdout } = await lab.tryExec('h1', ['krillmanager', 'status']);
      expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining('is held') });
    });

    test('is named by krillc, on standard error only', async () => {
      const { code, stdout, stderr } = await lab.tryExec('h2', ['krillc', '--format=json', 'list']);
      expect([code, JSON.parse(stdout)]).toEqual([0, { cas: expect.any(Array) }]);
      expect(stderr).toMatch(/^! Publication is held.* would vanish.*krillmanager accept/);
    });

    test('stays held when acceptance is only tried, or not confirmed', async () => {
      const dry = await accept('h1', '--dry-run', '--json');
      const { accepted, held } = JSON.parse(dry.stdout) as { accepted: boolean; held: HeldUpdate };
      expect([dry.code, accepted]).toEqual([0, false]);
      expect(held.points).toEqual([expect.stringContaining(victim.ca)]);
      const asked = await accept('h1');
      expect(asked).toMatchObject({ code: 3, stderr: expect.stringContaining(victim.ca) });
      await isHeld();
    });

    test('is named by /ready to the node itself, and not to a stranger', async () => {
      const ready = () => lab.sh('h1', 'curl -s localhost:9655/ready');
      await eventually(ready, (body) => body.includes('is held'), timeoutMs);
      const answer = await fetch(`http://${cluster.ip('h1')}:9655/ready`);
      expect([answer.status, await answer.json()]).toEqual([200, { ready: true }]);
    });

    describeNewNodes(cluster, { vrps: () => before, serial: () => serial, expectHeld: isHeld });

    test('is shown by all nodes once it was accepted on one of them', async () => {
      hosts = (await nodes()).map(({ ip }) => cluster.hostOf(ip));
      const accepted = await accept(hosts.at(-1) ?? 'h1', '--yes', '--json');
      expect(accepted).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('"accepted":true'),
      });
      const shown = new Set((await nodes()).map((node) => node.serial));
      expect(Math.min(...[...shown].map(Number))).toBeGreaterThan(serial);
      const left = before.filter((vrp) => !vrp.startsWith(victim.network));
      expect(left).toHaveLength(before.length - 10);
      for (const host of hosts) {
        expect((await cluster.validate(host, 'rpki-client', 'rsync')).vrps).toEqual(left);
        expect(await vrpsOn(host)).toEqual(left);
      }
      expect(await accept('h1')).toMatchObject({ code: 0, stdout: 'Nothing is held.\n' });
    });

    test('reaches a running FORT that has fetched during the hold', async () => {
      const left = await vrpsOn('h1');
      const found = async () => (await fort?.vrps())?.join();
      await eventually(found, (vrps) => vrps === left.join(), 1.5 * timeoutMs);
    });

    test('leaves a CA whose ROAs the audit and status name, until it is deleted', async () => {
      const audit = () => lab.tryExec('h2', ['krillmanager', 'audit', '--json']);
      const { code, stdout } = await audit();
      const { cas }: { cas: readonly CaAudit[] } = JSON.parse(stdout);
      const lacking = cas.filter(({ missing }) => missing.length > 0);
      expect([code, lacking]).toMatchObject([1, [{ handle: victim.ca, valid: 0, configured: 10 }]]);
      const faults = async () => (await cluster.status('h1')).faults?.map((each) => each.code);
      await eventually(faults, (codes) => codes?.includes('roas-invalid') === true, timeoutMs);
      await cluster.krillc('h1', 'delete', '--ca', victim.ca);
      await eventually(audit, (ended) => ended.code === 0, timeoutMs);
    });
  });
}
