/**
 * Tells a disk that was replaced from one that was reverted to a snapshot. Each brick gets a random id,
 * and the system disk lists the ids of this node's former bricks. A snapshot has the current id.
 */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import {
  field,
  type HostFiles,
  parseOrNull,
  paths,
  type RecordOf,
  recordOf,
  rootOnly,
} from '@krillmanager/core';
import { metaDirOf } from '../brick/brick-layout.ts';

type BrickIds = RecordOf<typeof idsSchema>;
const idsSchema = recordOf(() => ({ present: field.textOrNull, former: field.texts }));

const idsFile = `${paths.local}/brick-ids.json`;
const idFile = join(metaDirOf(paths.brick), 'krillmanager-id');

export function brickIdentity(local: Pick<HostFiles, 'read' | 'write'>) {
  const readIds = async (): Promise<BrickIds> =>
    parseOrNull(await local.read(idsFile), idsSchema) ?? { present: null, former: [] };

  const replaceCurrent = async (id: string | null): Promise<void> => {
    const { present, former } = await readIds();
    if (present === id) return;
    const ids: BrickIds = { present: id, former: present === null ? former : [...former, present] };
    await local.write(idsFile, JSON.stringify(ids), rootOnly);
  };

  return {
    /**
     * Records the brick as this node's current one, unless it is a former one.
     * @param hasBrick is asked again before a write, which would make the directory of a brick that was
     * just moved
     */
    adopt: async (hasBrick: () => Promise<boolean>): Promise<'former' | 'current' | 'moving'> => {
      const storedId = await local.read(idFile);
      const { present, former } = await readIds();
      if (storedId !== null && former.includes(storedId)) return 'former';
      if (storedId !== null && storedId === present) return 'current';
      // The operator may be swapping the bricks at this moment.
      const isMoving = async () => !(await hasBrick()) || (await local.read(idFile)) !== null;
      if (storedId === null && (await isMoving())) return 'moving';
      const id = storedId ?? randomUUID();
      if (storedId === null) await local.write(idFile, id, rootOnly);
      await replaceCurrent(id);
      return 'current';
    },
    /** Records the current brick as a former one, so that it can never return. */
    retire: (): Promise<void> => replaceCurrent(null),
  };
}
