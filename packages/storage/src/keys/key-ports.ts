// A key store is a node's copy of Krill's private keys, outside GlusterFS. Each node with a data brick has one.
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import {
  field,
  hourMs,
  type Ip,
  type KrillKey,
  messageOf,
  minuteMs,
  onVolume,
  ownAddress,
  paths,
  schemaOf,
} from '@krillmanager/core';
import {
  confinedFiles,
  loadMembership,
  localStore,
  orWhenMissing,
  withoutLinks,
} from '@krillmanager/host';
import { isIntactKey } from '@krillmanager/krill-data/key-file';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { readNames, requestNode } from '@krillmanager/peers/cluster-port/request-node';
import { readBrickIds } from '../brick/own-brick.ts';
import { runListing } from '../brick/run-listing.ts';
import type { BrickFiles } from './collect-keys.ts';
import { keyStore } from './key-store.ts';

const keysSchema = schemaOf(() => field.map(field.text));
/** The other agent keeps its answer in memory. */
const keysPerRequest = 500;

/** A script, because it reads thousands of keys in a few milliseconds. A restore changes the inode. */
const fingerprintScript = `{ stat -c %i ${onVolume.krillData}
  find ${onVolume.krillKeys} "$1" -type f -exec cksum -- {} +; } 2>&1 | sha256sum`;

/** Prints the names of the brick's keys of which the store has no equal copy. */
const unequalScript = `sums() { (cd "$1" && find . -maxdepth 1 -type f -exec sha256sum -- {} +) | sed "s/^/$2 /"; }
  { sums "$1" store; sums ${onVolume.krillKeys} brick; } |
    awk '$1 == "store" { stored[$2 $3] } $1 == "brick" && !(($2 $3) in stored) { print substr($3, 3) }'`;

export const listUnequalKeys = async (brick: string, store: string): Promise<readonly string[]> =>
  (await text(runListing(brick, unequalScript, [store]))).split('\n').filter(Boolean);

/** The keys in this server's brick, and in the key stores of all nodes. */
export function keyPorts(machine: AskingMachine, brick: string = paths.brick) {
  const ask = requestNode(machine);
  const openStore = async () =>
    keyStore(machine.local, (await loadMembership(machine.local)).cluster.id);
  const listOn = async (node: Ip) => readNames(await ask(node, '/stored-keys', minuteMs));
  /** Fetches the requested keys that a node's store has intact. */
  const fetchFrom = async (
    node: Ip,
    ids: readonly string[],
  ): Promise<ReadonlyMap<string, string>> => {
    const copies = new Map<string, string>();
    for (let offset = 0; offset < ids.length; offset += keysPerRequest) {
      const batch = ids.slice(offset, offset + keysPerRequest);
      const texts = keysSchema.parse(await json(await ask(node, '/stored-keys', 20_000, batch)));
      if (texts === null) throw new Error(`${node} has sent no keys`);
      for (const [id, text] of Object.entries(texts)) {
        if (!isIntactKey(id, text)) throw new Error(`${node} has sent a damaged key`);
        copies.set(id, text);
      }
    }
    return copies;
  };
  return {
    openStore,
    brickFiles: confinedFiles(brick) as BrickFiles,
    /** Null if that is not known: the server is no member, or glusterd has no volume. */
    hasDataBrick: async (): Promise<boolean | null> => {
      const { settings } = await localStore(machine.local).load();
      const self = ownAddress(settings?.nodes ?? [], machine.addresses());
      const brickIds = await orWhenMissing(new Map<Ip, string>(), readBrickIds());
      if (self === null || brickIds.size === 0) return null;
      return brickIds.has(self) && self !== settings?.storage.arbiter;
    },
    /** When a key was last added to the brick or removed; null without their directory. */
    changedAt: async (): Promise<number | null> =>
      (await orWhenMissing(null, lstat(join(brick, onVolume.krillKeys))))?.ctimeMs ?? null,
    /** A hash that changes with any key in the brick or in the store. */
    fingerprint: async (): Promise<string> =>
      text(runListing(brick, fingerprintScript, [(await openStore()).directory])),
    /** The brick's keys that the store lacks, or has with other bytes. */
    listUnequal: async () => listUnequalKeys(brick, (await openStore()).directory),
    /** The keys that the brick's data uses, and that the brick lacks or has damaged. Only for a job. */
    findMissing: async (hasHsm: boolean): Promise<readonly KrillKey[]> => {
      const { checkKeys } = await import('@krillmanager/krill-data/keys-in-use');
      const check = (view: string) => checkKeys(join(view, onVolume.krillData), hasHsm);
      return (await withoutLinks(brick, check)).missingKeys;
    },
    /** Whether Krill has registered a second signer, because it could not read the first one's key. Only for a job. */
    hasSecondSigner: async (): Promise<boolean> => {
      const { readSigners } = await import('@krillmanager/krill-data/signers');
      const signers = await withoutLinks(brick, (view) =>
        readSigners(join(view, onVolume.krillData)),
      );
      return signers.filter(({ isHsm }) => !isHsm).length > 1;
    },
    listOn,
    fetchFrom,
    /** Fetches the requested keys from all nodes that answer. Empty on a server that is no member. */
    findCopies: async (ids: readonly string[]): Promise<ReadonlyMap<string, string>> => {
      const { settings } = await localStore(machine.local).load();
      const answers = (settings?.nodes ?? []).map((node) => fetchFrom(node, ids).catch(() => []));
      return new Map((await Promise.all(answers)).flatMap((copies) => [...copies]));
    },
    /** A node without a data brick deletes its store, if that has no other keys than these. */
    dropOn: async (node: Ip, ids: readonly string[]): Promise<void> =>
      void (await ask(node, '/drop-stored-keys', minuteMs, ids)).resume(),
    handOver: async (node: Ip): Promise<void> => {
      if ((await listOn(node)).length === 0) return;
      const { settings } = await loadMembership(machine.local);
      const reasons: string[] = [];
      for (const other of settings.nodes.filter((ip) => ip !== node)) {
        try {
          return void (await ask(other, `/take-over-keys?from=${node}`, hourMs, null)).resume();
        } catch (error) {
          reasons.push(messageOf(error));
        }
      }
      throw new Error(`no node has taken its keys: ${reasons.join('; ')}`);
    },
  };
}

export type KeyPorts = ReturnType<typeof keyPorts>;
