import type { Ip } from '@krillmanager/core';
import type { KeyPorts } from './key-ports.ts';

/** Copies the store of a node that has lost its data brick. Only then that node deletes it. */
export async function takeOverKeys(
  keys: Pick<KeyPorts, 'openStore' | 'hasDataBrick' | 'listOn' | 'fetchFrom' | 'dropOn'>,
  node: Ip,
): Promise<void> {
  if ((await keys.hasDataBrick()) !== true) throw new Error('it has no data brick');
  const [store, ids] = [await keys.openStore(), await keys.listOn(node)];
  for (const [id, text] of await keys.fetchFrom(node, ids)) await store.offer(id, text);
  await keys.dropOn(node, ids);
}
