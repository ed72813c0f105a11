import { join } from 'node:path';
import { afterAll, afterEach, beforeEach } from '@jest/globals';
import { httpsSource, sourceCache } from '../source/https-source.ts';
import type { Source } from '../source/source.ts';
import { HttpsOrigin } from './https-origin.ts';
import type { NodeOnDisk } from './node-on-disk.ts';
import { Scene } from './scene.ts';

export interface Trust {
  readonly insecure?: boolean;
  /** An empty string means no file. */
  readonly caFile?: string;
  readonly env?: Record<string, string>;
  /** Short time-outs, for an origin that is slow on purpose. */
  readonly isImpatient?: boolean;
}

const impatient = { idleMs: 900, totalMs: 2500 };

/** A publication server's files behind https, and nodes that read them there. */
export class HttpsScene extends Scene {
  readonly origin: HttpsOrigin;

  /** @param certificates directory for the origin's certificate, shared by all scenes. */
  constructor(certificates: string) {
    super();
    this.origin = new HttpsOrigin(this.sourceDir, certificates);
  }

  source(node: NodeOnDisk, choice: Trust = {}): Source {
    const { insecure = false, caFile, env = {}, isImpatient = false } = choice;
    const { origin } = this;
    const trusted = caFile ?? origin.caFile;
    return httpsSource({
      base: origin.base,
      notification: 'notification.xml',
      cache: sourceCache(join(node.root, 'state')),
      insecure,
      ...(trusted === '' ? {} : { caFile: trusted }),
      env,
      userAgent: 'krillsync/test',
      limits: { retryMs: 5, ...(isImpatient ? impatient : {}) },
    });
  }

  override remove(): void {
    this.origin.close();
    super.remove();
  }
}

/** An origin with the content of a repository, and a node. */
interface Offered<R> {
  readonly scene: HttpsScene;
  readonly node: NodeOnDisk;
  readonly repository: R;
  readonly origin: HttpsOrigin;
}

/**
 * Creates a scene for each test and removes it afterwards. @param publish gets the source directory
 */
export function offerEach<R>(
  publish: (dir: string) => R,
  give: (offered: Offered<R>) => void,
): void {
  const certificates = new Scene();
  let scene: HttpsScene;
  beforeEach(async () => {
    scene = new HttpsScene(certificates.root);
    const node = scene.node();
    const repository = publish(scene.sourceDir);
    give({ scene, node, repository, origin: await scene.origin.listen() });
  });
  afterEach(() => scene.remove());
  afterAll(() => certificates.remove());
}
