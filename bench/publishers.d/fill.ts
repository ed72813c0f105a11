/** Gives a new repository its publishers. */
import type { Lab } from '../../packages/testkit/src/lab.ts';
import { awaitSerialAfter } from './latency.ts';
import { renewal } from './objects.ts';
import { clusterData, patient, type Repository } from './repository.ts';

export async function fill(repository: Repository, publishers: number): Promise<void> {
  const publisher = await repository.addPublisher();
  const serial = await repository.servedSerial();
  await repository.writeHistory('join', publishers);
  await publisher.publish(renewal());
  await awaitSerialAfter(serial, repository);
}

/** Makes Krill's daily task due, and waits until it is done. */
export const compact = (lab: Lab) =>
  lab.sh(
    'h1',
    `cd ${clusterData}/tasks/pending && mv *-update_stored_snapshots 1-update_stored_snapshots &&
    until ls | grep -q '..-update_stored_snapshots'; do sleep 1; done`,
    patient,
  );
