/**
 * Cheaply estimates how many payloads (VRPs, ASPAs, router keys and CA certificates) an update
 * removes from the served version, `before`. A publication point has vanished if it had a manifest
 * and keeps none of its URIs.
 *
 * Invariant: only objects whose URIs disappear are parsed. A ROA that stays is judged by its size.
 */

import { directoryOf } from '@krillmanager/core/validator-limits';
import { readPayloads } from '../objects/read-payloads.ts';
import { eachObject } from '../rrdp/scan-file.ts';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import { KeyTable } from './key-table.ts';
import { isManifest, tryReadServed } from './removal-change.ts';

/** A ROA payload takes at least six bytes, which are eight characters in base64. */
const minPayloadChars = 8;
/** A ROA may become this much shorter when it is signed again. */
const roaSlackChars = 64;

/** The size of each object, in characters of base64. */
export async function readSizeByUri({ stop }: Setup, files: VersionFiles): Promise<KeyTable> {
  const sizeByUri = new KeyTable();
  const { snapshot } = files.notification;
  await eachObject(files.pathOf(snapshot), snapshot.uri, stop, (uri, body) => {
    sizeByUri.set(uri, body.length);
  });
  return sizeByUri;
}

export async function estimateLoss(setup: Setup, before: VersionFiles, offeredSizeByUri: KeyTable) {
  const points = new Map<string, ReturnType<typeof emptyPoint>>();
  const offeredObjects = offeredSizeByUri.size;
  const counts = { of: 0, removed: 0 };
  let lostPayloads = 0;
  const countServedObject = (uri: string, body: Buffer) => {
    const offeredSize = offeredSizeByUri.get(uri);
    const point = points.get(directoryOf(uri)) ?? emptyPoint();
    counts.of += 1;
    point.objects += 1;
    point.hasManifest ||= isManifest(uri);
    if (offeredSize === undefined) {
      // Parsing is slow, and a loss that is already large needs no exact estimate.
      const isLossAlreadyLarge = lostPayloads > offeredObjects;
      const payloads = isLossAlreadyLarge ? 1 : countPayloads(uri, body);
      counts.removed += 1;
      point.lostPayloads += payloads;
      lostPayloads += payloads;
    } else {
      point.keptObjects += 1;
      if (uri.endsWith('.roa')) lostPayloads += estimateLostPayloads(body.length - offeredSize);
    }
    points.set(directoryOf(uri), point);
  };
  const servedPath = before.pathOf(before.notification.snapshot);
  await tryReadServed(setup, () =>
    eachObject(servedPath, servedPath, setup.stop, countServedObject),
  );
  const vanishedPoints = new Map(
    [...points].filter(([, point]) => point.hasManifest && point.keptObjects === 0),
  );
  return { counts, lostPayloads, vanishedPoints };
}

const emptyPoint = () => ({ objects: 0, keptObjects: 0, lostPayloads: 0, hasManifest: false });

/** An object whose payloads cannot be read counts as one. */
const countPayloads = (uri: string, body: Buffer): number =>
  readPayloads(uri, Buffer.from(body.toString('latin1'), 'base64'))?.keys.length ?? 1;

/** The most payloads that a ROA can have lost, if its base64 has shrunk by this many characters. */
const estimateLostPayloads = (fewerChars: number): number =>
  fewerChars <= roaSlackChars ? 0 : Math.ceil(fewerChars / minPayloadChars);
