import type { CaAudit, HoldReview } from '@krillmanager/core';
import {
  type ClusterSettings,
  krillUid,
  onVolume,
  openSettings,
  repositoryUris,
} from '@krillmanager/core';
import { caObjects, repository } from '@krillmanager/krill-data/testing/sample-data';
import { decideStart } from '@krillmanager/supervisor/guard';
import type { FakeService } from '@krillmanager/testkit/fakes/swarm-world';
import type { VolumeTree } from './volume-tree.ts';

const initialisationMs = 2_000;
const access = { mode: 0o600, uid: krillUid, gid: krillUid } as const;
const needs = [
  ...[onVolume.krillSettings, onVolume.krillToken],
  ...[onVolume.krillKey, onVolume.krillCertificate],
];

interface Process {
  /** The node and time of its start, which identify a process. */
  readonly of: string;
  readonly initialisingSinceMs: number | null;
}

/** Simulates Krill and its supervisor, but only the files that they write on the volume. */
export class FakeKrill {
  /** How often it was initialised. */
  initialised = 0;
  /** What validators make of its CAs. */
  audited: readonly CaAudit[] = [];
  /** Its last serial that removes so much that krillsync holds it. */
  removal: { readonly serial: number; readonly review: HoldReview } | null = null;
  #process: Process | null = null;

  /** Simulates its container on a node where the tree is mounted. */
  run({ spec, sinceMs, node }: FakeService, tree: VolumeTree | null, nowMs: number): void {
    const of = `${node?.ip} ${sinceMs}`;
    if (this.#process?.of !== of) this.#process = { of, initialisingSinceMs: null };
    if (tree === null || needs.some((path) => !tree.files.has(path))) return;
    if (tree.json<{ id: string }>(onVolume.krillSentinel)?.id !== spec.argv.at(-1)) return;
    const since = this.#process.initialisingSinceMs;
    if (since === null) this.#start(tree, { of, initialisingSinceMs: nowMs });
    else if (nowMs >= since + initialisationMs) this.#complete(tree, of);
    publish(tree, this.removal?.serial ?? 1);
  }

  #start(tree: VolumeTree, begun: Process): void {
    if (!['initialise', 'resume'].includes(permission(tree) ?? '')) return;
    const mode = modeOf(tree);
    tree.put(onVolume.krillState, JSON.stringify({ state: 'initialising', mode }), access);
    tree.files.delete(onVolume.krillPermit);
    this.#process = begun;
  }

  #complete(tree: VolumeTree, of: string): void {
    const settings = tree.json<ClusterSettings>(onVolume.krillSettings);
    const put = (path: string, value: object): void =>
      tree.put(`${onVolume.krillData}/${path}`, JSON.stringify(value), access);
    if (settings?.krill.mode === 'repository') put('pubd/0/command-0.json', {});
    else {
      put('cas/ca/command-0.json', {});
      put('ca_objects/ca.json', caObjects());
    }
    put('properties/main/snapshot.json', { krill_version: '0.16.1' });
    if (settings && settings.krill.mode !== 'third-party') {
      const { rrdp, rsync } = repositoryUris(openSettings(settings));
      const made = repository({ 'ca.mft': '' });
      put(content, {
        ...made,
        rrdp: { ...made.rrdp, rrdp_base_uri: rrdp },
        rsync: { base_uri: rsync },
      });
    }
    if (settings?.krill.mode === 'testbed') {
      tree.put(`${onVolume.trustAnchor}/ta.cer.b64`, Buffer.from('ta').toString('base64'), access);
      tree.put(`${onVolume.trustAnchor}/ta.tal`, 'a locator', access);
    }
    tree.put(onVolume.krillState, JSON.stringify({ state: 'initialised' }), access);
    this.initialised += 1;
    this.#process = { of, initialisingSinceMs: null };
  }
}

const content = 'pubd_objects/0/snapshot.json';

/** Writes the notification of the session that its data records. */
function publish(tree: VolumeTree, serial: number): void {
  const stored = tree.json<ReturnType<typeof repository>>(`${onVolume.krillData}/${content}`);
  if (stored === null) return;
  const notification = `<notification session_id="${stored.rrdp.session}" serial="${serial}">`;
  tree.put(`${onVolume.krillData}/repo/rrdp/notification.xml`, notification, access);
}

const modeOf = (tree: VolumeTree) => tree.json<ClusterSettings>(onVolume.krillSettings)?.krill.mode;

/** The decision of the real supervisor. Null if it refuses. */
function permission(tree: VolumeTree): ReturnType<typeof decideStart> | null {
  const record = tree.json<{ state: string; mode?: string }>(onVolume.krillState);
  try {
    return decideStart({
      state: record?.state ?? 'absent',
      recordedMode: record?.mode,
      configuredMode: modeOf(tree),
      hasContent: [onVolume.krillCas, onVolume.krillPublishers].some((store) =>
        tree.hasBelow(store),
      ),
      hasPermit: tree.files.has(onVolume.krillPermit),
    });
  } catch {
    return null;
  }
}
