import { parseIp } from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import { readNames } from '@krillmanager/peers/cluster-port/request-node';
import type { Jobs } from '@krillmanager/tasks';
import { takeOverKeysJob } from '../jobs.ts';
import type { KeyPorts } from '../keys/key-ports.ts';

/** The key store's routes on the cluster port. Each caller is a node, and so can read the same keys on the volume. */
export const keyRoutes = (
  keys: Pick<KeyPorts, 'openStore' | 'hasDataBrick'>,
  jobs: Jobs,
): Readonly<Record<string, Route>> => ({
  '/stored-keys': async (_query, response) =>
    void response.end(JSON.stringify(await (await keys.openStore()).list())),
  'POST /stored-keys': async (_query, response) => {
    const [wantedIds, store] = [new Set(await readNames(response.req)), await keys.openStore()];
    const texts: Record<string, string> = {};
    for (const id of await store.list()) {
      const text = wantedIds.has(id) ? await store.read(id) : null;
      if (text !== null) texts[id] = text;
    }
    response.end(JSON.stringify(texts));
  },
  'POST /drop-stored-keys': async (_query, response) => {
    const [takenIds, store] = [new Set(await readNames(response.req)), await keys.openStore()];
    if ((await keys.hasDataBrick()) !== false) throw new Error('it may still have a data brick');
    if (!(await store.list()).every((id) => takenIds.has(id)))
      throw new Error('it has further keys');
    await store.remove();
    response.end();
  },
  'POST /take-over-keys': async (query, response) => {
    await jobs.run(takeOverKeysJob, parseIp(query.get('from') ?? ''));
    response.end();
  },
});
