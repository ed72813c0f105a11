// Builds a tree: the directory that rsync clients get, with one file for each object of an RRDP version. The live tree
// is the one that the link `current` points to. It is never changed; deltas are applied to a copy of hard links.
import { lstatSync, mkdirSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Notification } from '@krillmanager/rrdp/notification';
import { chainFrom } from '@krillmanager/rrdp/notification';
import type { SourceError } from '@krillmanager/rrdp/source-error';
import { makeDirectories, syncDirectory, syncFileSystem } from '../durable.ts';
import { messageOf } from '../krillsync-error.ts';
import {
  describeRepeated,
  findRepeated,
  lastEntries,
  noneRepeated,
  type RepeatedUris,
} from '../rrdp/repeated-uris.ts';
import type { BaseTree, RsyncSetup, Setup } from '../setup.ts';
import type { UpdateContext } from '../update/find-plan.ts';
import { isTreeIntact } from '../update/find-plan.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import type { Observer } from '../update/stage-files.ts';
import type { KnownTree } from '../update/state.ts';
import { DeltaMismatch, deltaApplier } from './apply-deltas.ts';
import { copyBaseTree, liveTree, nextTreeName, prepareCopy } from './prepare-copy.ts';
import { clearTemporary, temporaryPrefix, treeName } from './rsync-directory.ts';
import { type SnapshotTree, snapshotTree } from './snapshot-tree.ts';
import { poolFor, singleThread } from './thread-pool.ts';
import { PathTaken, treeWriter } from './tree-writer.ts';
import { setDirectoryTimes } from './walk-tree.ts';

/** A complete tree of the offered version. It is on disk but not yet `current`. */
export interface ReadyTree {
  readonly name: string;
  readonly tree: KnownTree;
  /** How the tree was made. 'found': it already existed. */
  readonly from: 'deltas' | 'snapshot' | 'found';
}

type TreeContext = Pick<UpdateContext, 'offer' | 'state' | 'trustsDeltas'>;

/** Finds the tree of the offered version, or begins to make one under an unused name. */
export async function findOrBegin(
  setup: Setup,
  rsync: RsyncSetup,
  context: TreeContext,
): Promise<ReadyTree | TreeBuilder> {
  const { notification: offered } = context.offer;
  for (let attempt = 0; ; attempt += 1) {
    const name = treeName(offered, attempt);
    const tree = context.state.trees.get(name);
    if (tree && (await isTreeIntact(setup, rsync, name, offered.snapshot.hash, context.state))) {
      return { name, tree, from: 'found' };
    }
    // Skips every name in use, even that of a broken link.
    if (lstatSync(join(rsync.dir, name), { throwIfNoEntry: false })) continue;
    const builder = new TreeBuilder(setup, rsync, name);
    await builder.begin(context);
    return builder;
  }
}

/** Work begins during the download: it copies the live tree if deltas can be used, or else writes the snapshot. */
export class TreeBuilder {
  readonly #setup: Setup;
  readonly #rsync: RsyncSetup;
  readonly #name: string;
  /** Where the tree is until it is complete. */
  readonly #path: string;
  /** Trees that deltas can turn into the new version, best first. Undefined without deltas. */
  #bases: Promise<readonly BaseTree[]> | undefined;
  #snapshot: SnapshotTree | undefined;
  #skipped: KnownTree['skipped'];

  constructor(setup: Setup, rsync: RsyncSetup, name: string) {
    this.#setup = setup;
    this.#rsync = rsync;
    this.#name = name;
    this.#path = join(rsync.dir, `${temporaryPrefix}tree`);
  }

  async begin({ offer, state, trustsDeltas }: TreeContext): Promise<void> {
    const [setup, rsync] = [this.#setup, this.#rsync];
    makeDirectories(rsync.dir);
    const isUsableBase = (base: BaseTree | undefined): base is BaseTree =>
      trustsDeltas && !!base && chainFrom(base.version, offer.notification) !== undefined;
    const [preparedTree, liveBase] = [setup.next?.tree, liveTree(rsync, state)];
    await clearTemporary(rsync.dir, isUsableBase(preparedTree) ? [nextTreeName] : []);
    if (setup.next) setup.next.tree = undefined;
    if (isUsableBase(preparedTree))
      this.#bases = Promise.resolve([preparedTree, liveBase].filter(isUsableBase));
    else if (isUsableBase(liveBase)) {
      const copying = prepareCopy(setup, rsync, offer.notification, state);
      this.#bases = copying.then((copy) => (copy ? [copy] : []));
    }
    // The promise is awaited later, so an earlier rejection must not count as unhandled.
    this.#bases?.catch(() => {});
  }

  /** Returns an observer for the snapshot while it is copied to `file`. */
  onSnapshot(offered: Notification, file: string): Observer | undefined {
    if (!this.#bases) this.#snapshot = this.#snapshotTree(offered, file);
    return this.#snapshot;
  }

  #snapshotTree({ session, serial, snapshot }: Notification, file: string) {
    const { pool } = this.#setup;
    const tree = { root: this.#path, includesHost: this.#rsync.includesHost };
    const source = { file, what: snapshot.uri, promised: { session, serial } };
    return pool && snapshotTree(pool, tree, source);
  }

  /** Resolves once all its work has stopped. */
  async abandon(): Promise<void> {
    await this.#setup.pool?.dismiss();
    await this.#bases?.catch(() => {});
  }

  /** Deltas come first, because their cost depends only on the change. Then comes the snapshot. */
  async finish(files: VersionFiles): Promise<ReadyTree> {
    for (const base of (await this.#bases) ?? []) {
      const objects = await this.#tryDeltas(files, base);
      if (objects !== undefined) return this.#keep(files, 'deltas', objects, base.lineage);
    }
    const objects = (await this.#writeInParallel(files)) ?? (await this.#writeSequentially(files));
    return this.#keep(files, 'snapshot', objects);
  }

  /** Syncs the complete tree to disk, and gives it its name. */
  async #keep(
    files: VersionFiles,
    from: ReadyTree['from'],
    objects: number,
    lineage = this.#name,
  ): Promise<ReadyTree> {
    const { dir, includesHost } = this.#rsync;
    await syncFileSystem(this.#path);
    renameSync(this.#path, join(dir, this.#name));
    syncDirectory(dir);
    const snapshot = files.notification.snapshot.hash;
    const skipped = this.#skipped;
    if (skipped) {
      this.#setup.log.warn(`rsync clients lack ${skipped.count} of the objects: ${skipped.first}`);
    }
    return { name: this.#name, tree: { snapshot, includesHost, objects, lineage, skipped }, from };
  }

  /**
   * A delta can fit although it leaves something out. So the number of objects is compared with that in
   * the snapshot. Counting them is much faster than reading them.
   *
   * @returns the number of objects; undefined if deltas do not lead from this base to the version.
   */
  async #tryDeltas(files: VersionFiles, base: BaseTree): Promise<number | undefined> {
    const offered = files.notification;
    const chain = chainFrom(base.version, offered);
    if (!chain) return undefined;
    const [setup, path] = [this.#setup, this.#path];
    try {
      await copyBaseTree(base, path, poolFor(setup, base.objects));
      const applier = deltaApplier(path, this.#rsync.includesHost, base.objects);
      for (const delta of chain) await files.scanDelta(delta, applier);
      const objects = applier.finish();
      const snapshotCount = await files.countObjects();
      if (objects === snapshotCount) return objects;
      const after = `after delta ${offered.serial}, the snapshot has ${snapshotCount}`;
      throw new DeltaMismatch(`there are ${objects} objects ${after}`);
    } catch (error) {
      if (!(error instanceof DeltaMismatch)) throw error;
      setup.log.warn(`no tree by deltas from serial ${base.version.serial}: ${messageOf(error)}`);
      await rm(path, { recursive: true, force: true });
      return undefined;
    }
  }

  /** @returns the number of objects; undefined if the snapshot is small or invalid. */
  async #writeInParallel(files: VersionFiles): Promise<number | undefined> {
    const { notification } = files;
    const { pool, stop, progress, log } = this.#setup;
    if (!pool) return undefined;
    try {
      let tree = this.#snapshot;
      if (!tree) {
        tree = this.#snapshotTree(notification, files.pathOf(notification.snapshot));
        await tree?.readAll(stop);
      }
      progress?.show('writing the objects of the tree');
      return tree?.isLarge() ? await tree.finish() : undefined;
    } catch (error) {
      await pool.dismiss();
      stop.throwIfAborted();
      log.debug(`reading the snapshot again, one part after another: ${messageOf(error)}`);
      return undefined;
    }
  }

  /** If the snapshot is invalid, this reports the reason. */
  async #writeSequentially(files: VersionFiles): Promise<number> {
    try {
      return await this.#writeEntries(files, noneRepeated);
    } catch (error) {
      if (!(error instanceof PathTaken)) throw error;
      const { snapshot } = files.notification;
      const { stop, log } = this.#setup;
      const repeated = await findRepeated(files.pathOf(snapshot), snapshot.uri, stop);
      if (repeated.size > 0) log.warn(describeRepeated(snapshot.uri, repeated));
      else if (!this.#rsync.skipsBad) throw error;
      return this.#writeEntries(files, repeated);
    }
  }

  async #writeEntries(files: VersionFiles, repeated: RepeatedUris): Promise<number> {
    await rm(this.#path, { recursive: true, force: true });
    mkdirSync(this.#path, { mode: 0o755 });
    const writer = treeWriter(this.#path, this.#rsync.includesHost);
    this.#skipped = undefined;
    const skip = (error: SourceError): void => {
      // It may be a repeated URI, whose last entry counts.
      if (error instanceof PathTaken && repeated === noneRepeated) throw error;
      const { count = 0, first = error.message } = this.#skipped ?? {};
      this.#skipped = { count: count + 1, first };
    };
    await files.scanSnapshot(
      lastEntries(writer, repeated),
      this.#rsync.skipsBad ? skip : undefined,
    );
    return setDirectoryTimes(this.#path, singleThread(this.#setup.stop));
  }
}
