import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { counts } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { RelyingParty } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import { everyValidation } from '../clients/every-validation.ts';
import { Publishing } from '../clients/publisher.ts';
import type { Cluster } from '../harness/cluster.ts';
import { fetched } from '../web/fetched.ts';
import { Balancer, turns } from './balancer.ts';
import { complaintsIn } from './complaints.ts';

const everyMs = 1000;
/** The AS of the ROA that is published and withdrawn in turn. */
const comesAndGoes = ' AS64990';
const notification = 'rrdp.lab/rrdp/notification.xml';

/** Validators keep their caches and reach a different node with each connection or request. */
export function describeBalanced(cluster: Cluster, hosts: readonly LabHost[]): void {
  const { lab } = cluster;
  const balancers: Balancer[] = [];
  const parties: RelyingParty[] = [];
  const vrpsOf = async (host: LabHost): Promise<readonly string[]> =>
    (await cluster.validate(host, 'rpki-client', 'rrdp')).vrps;

  describe('HAProxy before the nodes, as the manual has it', () => {
    beforeAll(async () => {
      const access = `access: { balancers: [${cluster.outside}] }`;
      const add = `grep -qxF '${access}' $file || echo '${access}' >>$file`;
      await lab.sh('h1', `file=/etc/krillmanager/krillmanager.yaml; ${add}`);
      await cluster.init();
      for (const turn of turns) balancers.push(await Balancer.start(turn, cluster, hosts));
      for (const { ip } of balancers) {
        for (const { name, transport } of everyValidation(['h1'])) {
          parties.push(new RelyingParty(name, transport, cluster.repositoryAt(ip)));
        }
      }
    }, 2 * minuteMs);

    afterAll(async () => {
      for (const party of parties) party.remove();
      for (const balancer of balancers) await balancer.stop();
    });

    test('who asks without TLS is sent to https', async () => {
      for (const { ip } of balancers) {
        const { status, headers } = await fetched(`http://${notification}`, { ip });
        expect([status, headers['location']]).toEqual([308, `https://${notification}`]);
      }
    });

    test(
      'no validator finds anything to complain about, while Krill publishes a serial a second',
      async () => {
        // After the cluster was formed, rsync clients get a tree that is up to half a minute old.
        await Promise.all(hosts.map((host) => cluster.rsyncFollows(host)));
        const expected = (await vrpsOf('h1')).filter((vrp) => !vrp.endsWith(comesAndGoes));
        const since = new Date().toISOString();
        const publishing = await publish(cluster, hosts);
        const end = Date.now() + counts.balancedMs;
        const runs = await runUntil(end, parties).finally(() => publishing.stop());
        console.log(`${runs.length} runs, ${publishing.published} serials`);
        expect(runs.flatMap(({ complaints }) => complaints)).toEqual([]);
        expect(publishing.published).toBeGreaterThan(1);
        const [least, most] = [expected.length, expected.length + 1];
        const odd = runs.filter(({ vrps }) => vrps.length < least || vrps.length > most);
        expect(odd.map(({ vrps, story }) => `${vrps.length} VRPs; ${story}`)).toEqual([]);
        for (const host of hosts) {
          await eventually(() => vrpsOf(host), isSame(expected), minuteMs);
          await cluster.rsyncFollows(host);
          expect(await answers(host, since)).toBeGreaterThan(0);
        }
        for (const run of await runUntil(0, parties)) {
          expect(run).toMatchObject({ vrps: expected, complaints: [] });
        }
      },
      counts.balancedMs + 5 * minuteMs,
    );
  });

  /** The number of repository files that a node has sent. */
  async function answers(host: LabHost, since: string): Promise<number> {
    const log = await cluster.logged(host, 'nginx', since);
    return log.filter((line) => / "GET \/rrdp\/\S+ HTTP\S+ 200 /.test(line)).length;
  }
}

const isSame =
  (expected: readonly string[]) =>
  (vrps: readonly string[]): boolean =>
    vrps.join() === expected.join();

async function publish(cluster: Cluster, hosts: readonly LabHost[]): Promise<Publishing> {
  const ips = hosts.map((host) => cluster.ip(host));
  const [ca, token] = [readFileSync(cluster.authority), await cluster.adminToken()];
  return new Publishing({ ips, ca, token }, everyMs);
}

interface Run {
  readonly vrps: readonly string[];
  /** Each line begins with the validator's name. */
  readonly complaints: readonly string[];
  /** The validator, how it ended, and all its output. */
  readonly story: string;
}

/** Runs all validators in turn until the end, but each at least once. */
async function runUntil(end: number, parties: readonly RelyingParty[]): Promise<readonly Run[]> {
  const runs: Run[] = [];
  // Two runs never use the same cache at once.
  const work = async (own: readonly RelyingParty[]): Promise<void> => {
    do for (const party of own) runs.push(await runOnce(party));
    while (Date.now() < end);
  };
  const shares = [0, 1].map((share) => parties.filter((_, at) => at % 2 === share));
  await Promise.all(shares.map(work));
  return runs;
}

async function runOnce(party: RelyingParty): Promise<Run> {
  const { name, transport } = party;
  const { vrps, log, end } = await party.run();
  const who = `${name} over ${transport}`;
  const complaints = complaintsIn(name, log).map((line) => `${who}: ${line}`);
  return { vrps, complaints, story: `${who}, ${end}: ${log}` };
}
