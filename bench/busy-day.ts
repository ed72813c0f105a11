/**
 * Measures Krill's start after many changes in one CA. At a start, Krill replays what it has stored
 * since its last snapshot, so this time is part of each failover. The floor is the start before
 * the changes.
 *
 * Needs a cluster in the lab (scripts/quickstart).
 *
 * Usage: node bench/busy-day.ts [CHANGES]   (default: 1090; LAB_DIR, LAB_NET, LAB_NET6 as usual)
 */
import { loadavg } from 'node:os';
import { Publisher } from '../packages/e2e/src/clients/publisher.ts';
import { Lab, labPlaceFromEnvironment } from '../packages/testkit/src/lab.ts';
import { formedCluster, krillsStart } from './formed-cluster.ts';

// A CA stores a snapshot after every 100 commands, so a round number would be the best case.
const changeCount = Number(process.argv[2] ?? 1090);
const lab = new Lab(labPlaceFromEnvironment(process.env));
const publisher = new Publisher(await formedCluster());

await printStarts('before');
for (let change = 0; change < changeCount; change += 1) {
  await publisher.publish(change % 2 === 0);
  if (change % 100 === 99) console.error(`${change + 1} changes are made`);
}
await publisher.withdraw();
publisher.close();
await printStarts(`after ${changeCount} changes`);

async function printStarts(when: string): Promise<void> {
  const seconds = [await krillsStart(lab), await krillsStart(lab), await krillsStart(lab)];
  console.log(`Krill's start ${when}: ${seconds.join(', ')} s; load ${loadavg()[0]?.toFixed(1)}`);
}
