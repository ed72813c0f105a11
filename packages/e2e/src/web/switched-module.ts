import { paths, servingSpec } from '@krillmanager/core';
import { RrdpRepository } from '@krillmanager/testkit/rrdp-repository';
import { stateOfObjects } from '../clients/tree-state.ts';
import type { Scene } from './scene.ts';
import { renderTemplate, type ServingNode } from './serving-node.ts';

const at = '/srv/switched';
const port = 8730;
const base = 'rsync://rsync.lab/repo';
const notification = 'https://rrdp.lab/rrdp/notification.xml';

/** The number of permanent objects. Each serial replaces some of them. */
const lastingCount = 120;
const replacedCount = 12;
/** Objects in a directory that exists for two serials only. */
const passingCount = 5;
const objectBytes = 3000;

/** An rsyncd with our configuration. Its tree switches as fast as krillsync can update it. */
export class SwitchedModule {
  readonly uri: string;
  /** The serial of each tree state. */
  readonly serials = new Map<string, number>();
  readonly #scene: Scene;
  readonly #repository: RrdpRepository;

  private constructor(scene: Scene, dir: string) {
    this.#scene = scene;
    this.uri = `rsync://${scene.h2.ip}:${port}/repo/`;
    this.#repository = new RrdpRepository({ dir, notificationUri: notification });
  }

  /** Runs on the second node, beside its normal services. */
  static async start(scene: Scene, maxConnections: number): Promise<SwitchedModule> {
    const { h2 } = scene;
    await h2.sh(`install -d ${at}/source ${at}/publish ${at}/serving/ta ${at}/serving/tls`);
    const module = new SwitchedModule(scene, await h2.fromHere(`${at}/source`));
    await module.next();
    await runRsyncd(scene, h2, maxConnections);
    return module;
  }

  /** The serial that rsync clients get now or in a moment. */
  get serial(): number {
    return this.#repository.serial;
  }

  /** Publishes one more serial over rsync. */
  async next(): Promise<void> {
    const { lab, h2 } = this.#scene;
    this.#change();
    this.serials.set(stateOfObjects(this.#repository.objects), this.serial + 1);
    this.#repository.commit();
    await lab.exec(h2.host, [
      'krillsync',
      notification,
      `--source-uri-base=${at}/source/`,
      `--state-dir=${at}/publish/state`,
      `--rsync-dir=${at}/publish/rsync`,
    ]);
  }

  async stop(): Promise<void> {
    await this.#scene.h2.sh(`docker rm -f krillmanager-rsyncd-switched; rm -r ${at}`);
  }

  #change(): void {
    const turn = this.serial;
    const replaced = turn === 0 ? lastingCount : replacedCount;
    for (let count = 0; count < replaced; count += 1) {
      this.#publish(`ca/${(turn * replacedCount + count) % lastingCount}.roa`);
    }
    for (let count = 0; count < passingCount; count += 1) {
      this.#publish(`passing-${turn}/${count}.roa`);
      if (turn > 1) this.#repository.withdraw(`${base}/passing-${turn - 2}/${count}.roa`);
    }
  }

  #publish(path: string): void {
    const content = `${path} of serial ${this.serial + 1} `;
    const bytes = content.repeat(Math.ceil(objectBytes / content.length));
    this.#repository.publish(`${base}/${path}`, bytes);
  }
}

/**
 * Starts rsyncd with a node's configuration and container, but with other directories and another
 * port.
 */
async function runRsyncd(scene: Scene, node: ServingNode, maxConnections: number): Promise<void> {
  const ports = { ...scene.settings.ports, rsync: port };
  const settings = { ...scene.settings, ports, rsync: { ...scene.settings.rsync, maxConnections } };
  const { files, containers } = servingSpec(settings, await node.release(), renderTemplate);
  const configuration = files.find(({ path }) => path === 'rsyncd.conf');
  const spec = containers.find(({ name }) => name === 'rsyncd');
  if (!configuration || !spec) throw new Error('there is no rsyncd to serve with');
  await node.write(`${at}/serving/rsyncd.conf`, configuration.content);
  const elsewhere = new Map<string, string>([
    [paths.serving, `${at}/serving`],
    [paths.publish, `${at}/publish`],
  ]);
  const mounts = spec.mounts.map((mount) =>
    mount.type === 'bind'
      ? { ...mount, source: elsewhere.get(mount.source) ?? mount.source }
      : mount,
  );
  await node.run({ ...spec, name: 'rsyncd-switched', mounts });
}
