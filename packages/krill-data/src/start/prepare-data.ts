import { mergeSigners } from './merge-signers.ts';
import { askForSerial, takeUpTasks } from './take-up-tasks.ts';
import {
  dropEmptyEntities,
  dropEmptyPublication,
  dropNewNotification,
  findLeftovers,
  forgetContacts,
  type OnRepair,
} from './tidy-data.ts';

interface NextKrill {
  /** It has a repository of its own, which is initialised. */
  readonly publishes: boolean;
  /** It suspends children by their last contact. */
  readonly suspends: boolean;
  readonly onRepair?: OnRepair;
}

/** Repairs what an interrupted Krill has left. Call it only with the locks held, before Krill starts. */
export async function prepareData(data: string, next: NextKrill, signal: AbortSignal) {
  await dropEmptyEntities(data, next.onRepair);
  // Krill reports a signer that it cannot read.
  await mergeSigners(data, signal, next.onRepair).catch(() => undefined);
  const hasLostTasks = await takeUpTasks(data, Date.now(), next.onRepair);
  if (next.publishes) {
    await dropEmptyPublication(data, next.onRepair);
    await dropNewNotification(data);
    await askForSerial(data, signal);
  }
  // This only saves time, so its failure must not stop the start.
  if (!next.suspends) await forgetContacts(data).catch(() => undefined);
  return { hasLostTasks, removeLeftovers: await findLeftovers(data) };
}
