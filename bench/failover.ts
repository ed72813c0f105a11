/**
 * The time from a power cut of Krill's host until Krill answers again, on three nodes. In the first
 * round another host leads the Swarm, as usual. In the others it is the same host.
 *
 * Usage, as root after scripts/build: node bench/failover.ts [ROUNDS]   (default: 5)
 */
import { form, lab, moveKrillToLeader, timeOfFailover } from './timed-cluster.ts';

await form({ cas: 1, roas: 1, roundTripMs: 0 });
console.log(`another host leads: ${(await timeOfFailover()).toFixed(1)} s`);
for (let round = 1; round < Number(process.argv[2] ?? 5); round += 1) {
  await moveKrillToLeader();
  console.log(`Krill's host leads: ${(await timeOfFailover()).toFixed(1)} s`);
}
await lab.down();
