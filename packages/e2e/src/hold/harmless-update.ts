import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

const addSeller = `cd /root; krillc add --ca seller
  krillc repo request --ca seller >request.xml
  krillc pubserver publishers add --request request.xml >response.xml
  krillc repo configure --ca seller --response response.xml
  krillc parents request --ca seller >request.xml
  krillc children add --ca testbed --child seller --request request.xml -4 172.16.0.0/16 >response.xml
  krillc parents add --ca seller --parent testbed --response response.xml`;

const prefixes = Array.from({ length: 240 }, (_, n) => `172.16.${n}.0/24`);
const delta = (how: 'A' | 'R', as: number, some = prefixes): string =>
  some.map((prefix) => `${how}: ${prefix} => ${as}\n`).join('');

/** Updates that remove much more than the limits of the hold, and that routers need. */
export function describeHarmlessUpdate(cluster: Cluster, hosts: readonly LabHost[]): void {
  const update = (stdin: string) =>
    cluster.lab.sh('h1', 'krillc roas update --ca seller --delta /dev/stdin', { stdin });

  async function expectEverywhere(as: number, some = prefixes): Promise<void> {
    const wanted = some.map((prefix) => `${prefix} => AS${as}`).toSorted();
    const endMs = Date.now() + 2 * minuteMs;
    for (const host of hosts) {
      const ours = async () => {
        const { vrps } = await cluster.validate(host, 'rpki-client', 'rrdp');
        return vrps.filter((vrp) => vrp.startsWith('172.16.'));
      };
      const isWanted = (vrps: readonly string[]) => vrps.join() === wanted.join();
      expect(await eventually(ours, isWanted, endMs - Date.now())).toEqual(wanted);
    }
  }

  describe('without "accept", rpki-client gets from each node', () => {
    beforeAll(async () => {
      await cluster.lab.sh('h1', addSeller);
      // Krill refuses them until the CA has its certificate.
      await eventually(
        () => update(delta('A', 64_496)),
        () => true,
        minuteMs,
      );
      await expectEverywhere(64_496);
    });

    // The audit reports ROAs for addresses that a CA no longer has.
    afterAll(() => update(delta('R', 64_497, prefixes.slice(128))));

    test('the ROAs of a new origin AS', async () => {
      await update(delta('R', 64_496) + delta('A', 64_497));
      await expectEverywhere(64_497);
    });

    test('the ROAs that are left after a transfer', async () => {
      const transfer = 'krillc children update --ca testbed --child seller -4 172.16.0.0/17';
      await cluster.lab.sh('h1', `${transfer}; krillc parents refresh --ca seller`);
      await expectEverywhere(64_497, prefixes.slice(0, 128));
    });
  });
}
