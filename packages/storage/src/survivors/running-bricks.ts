import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import {
  type Agents,
  field,
  hourMs,
  type Ip,
  ipOfHost,
  minuteMs,
  restartObstacle,
  schemaOf,
  statusOfAll,
  UserError,
  type VolumeMount,
} from '@krillmanager/core';
import { loadMembership, orWhenMissing } from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { requestNode } from '@krillmanager/peers/cluster-port/request-node';
import { askForDamage } from '../brick/ask-for-damage.ts';
import type { BrickTree } from '../brick/brick-tree.ts';
import { readBrickIds } from '../brick/own-brick.ts';
import { parseTree } from '../brick/parse-listing.ts';
import type { BrickChange } from './change-survivors.ts';

export interface RunningBricks {
  /** The nodes whose bricks this node's client reaches, with their ids in GlusterFS's marks. */
  readonly running: ReadonlyMap<Ip, string>;
  readonly absent: ReadonlyMap<Ip, string>;
}

/** A brick is absent, and the others have a quorum. */
export const hasSurvivors = ({ running, absent }: RunningBricks): boolean =>
  absent.size > 0 && running.size > absent.size;

const connectedSchema = schemaOf(() => field.object({ copies: field.texts.optional() }));

/** The running bricks, each through the agent of its node. */
export function survivorPorts(
  machine: AskingMachine & { readonly mount: VolumeMount; readonly agents: Agents },
) {
  const ask = requestNode(machine);
  return {
    find: async (): Promise<RunningBricks> => {
      const connectedNodes = (await machine.mount.connectedBricks()).map((brick) =>
        ipOfHost(brick.replace(/:.*/, '')),
      );
      const bricks = [...(await orWhenMissing(new Map<Ip, string>(), readBrickIds()))].toSorted();
      return {
        running: new Map(bricks.filter(([node]) => connectedNodes.includes(node))),
        absent: new Map(bricks.filter(([node]) => !connectedNodes.includes(node))),
      };
    },
    /** It waits as long as for a listing. Agents are busy after a failure, and one missing answer ends the repair. */
    countConnected: async (node: Ip): Promise<number> =>
      connectedSchema.parse(await json(await ask(node, '/status?only=copies', minuteMs)))?.copies
        ?.length ?? 0,
    list: (node: Ip, onlyDirectories: boolean): Promise<BrickTree> =>
      ask(node, `/brick-tree${onlyDirectories ? '?directories' : ''}`, minuteMs).then(parseTree),
    findDamaged: (node: Ip, filePaths: readonly string[]) => askForDamage(machine, node, filePaths),
    pack: (node: Ip, entryPaths: readonly string[]): Promise<Readable> =>
      ask(node, '/brick-entries', 5 * minuteMs, entryPaths),
    change: async (node: Ip, change: BrickChange): Promise<void> =>
      void (await ask(node, '/change-brick', hourMs, change)).resume(),
    /** Asks all nodes. Only Krill's locks show that it has stopped. @throws UserError if nothing could start the next Krill */
    stopKrill: async (): Promise<void> => {
      const { settings } = await loadMembership(machine.local);
      const obstacle = restartObstacle(await statusOfAll(settings.nodes, machine.agents));
      if (obstacle !== null)
        throw new UserError(`the repair has to stop Krill, and waits because ${obstacle}`, {
          hint: 'see "krillmanager status"',
        });
      for (const node of settings.nodes)
        ask(node, '/stop-krill', 5000, null).then(
          (answer) => answer.resume(),
          () => undefined,
        );
    },
  };
}

export type SurvivorPorts = ReturnType<typeof survivorPorts>;
