import { findEmptyFiles } from '@krillmanager/agent';
import { describeEmptyFiles } from '@krillmanager/core';

/**
 * Why Krill cannot work with this data; null if nothing is known. An empty key does not count,
 * because it may be one that no CA came to use.
 */
export async function findDamage(data: string): Promise<string | null> {
  const empty = (await findEmptyFiles(data)).filter((file) => !file.startsWith('keys/'));
  return empty.length === 0 ? null : describeEmptyFiles(empty);
}
