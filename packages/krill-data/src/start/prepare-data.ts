import { askForSerial, takeUpTasks } from './take-up-tasks.ts';
import {
  dropEmptyEntities,
  dropEmptyPublication,
  findLeftovers,
  forgetContacts,
} from './tidy-data.ts';

interface NextKrill {
  /** It has a repository of its own, which is initialised. */
  readonly publishes: boolean;
  /** It suspends children by their last contact. */
  readonly suspends: boolean;
}

/** Repairs what an interrupted Krill has left. Call it only with the locks held, before Krill starts. */
export async function prepareData(data: string, next: NextKrill, wanted: AbortSignal) {
  await dropEmptyEntities(data);
  const hasLostTasks = await takeUpTasks(data);
  if (next.publishes) {
    await dropEmptyPublication(data);
    await askForSerial(data, wanted);
  }
  // This only saves time, so its failure must not stop the start.
  if (!next.suspends) await forgetContacts(data).catch(() => undefined);
  return { hasLostTasks, removeLeftovers: await findLeftovers(data) };
}
