/**
 * Builds an interim version. While an update is held because it removes too much, some CAs cannot
 * wait, e.g. because their manifests would expire. The interim version is an RRDP repository with
 * the new (offered) objects of those CAs, and the old (served) objects of all others (ADR 37).
 *
 * It needs an RRDP session of its own, because only the source may assign serials in the source's
 * session.
 *
 * Invariant: the session ID depends only on the content. So all nodes produce identical files
 * without coordination.
 */

import { createHash } from 'node:crypto';
import { mkdirSync, readSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { directoryOf } from '@krillmanager/core/validator-limits';
import { type Notification, parseNotification } from '@krillmanager/rrdp/notification';
import { eachObject } from '@krillmanager/rrdp/scan-file';
import { SourceError } from '@krillmanager/rrdp/source-error';
import { yieldToEvents } from '@krillmanager/rrdp/yield-to-events';
import type { Setup } from '../setup.ts';

/** The update stays held, and an interim version is ready to be served from `interimDirectory`. */
export class InterimReady extends SourceError {}

export const interimDirectory = (stateDir: string): string => join(stateDir, 'interim');

export const removeInterim = (stateDir: string): void =>
  rmSync(interimDirectory(stateDir), { recursive: true, force: true });

const namespace = 'xmlns="http://www.ripe.net/rpki/rrdp" version="1"';

/**
 * @param snapshots the paths of the two snapshot files
 * @param releasedPoints the directory URIs whose objects are taken from the offered snapshot
 */
export async function writeInterim(
  { stateDir, notification: notificationUri, stop }: Setup,
  snapshots: readonly [served: string, offered: string],
  releasedPoints: ReadonlySet<string>,
): Promise<Notification> {
  const directory = interimDirectory(stateDir);
  removeInterim(stateDir);
  mkdirSync(directory);
  // Krill's order of objects differs between serials, so they are sorted by URI. Their content is
  // spooled to a file, and only the index is kept in memory.
  await using spoolFile = await open(join(directory, 'unsorted'), 'w+');
  const elements: { uri: string; offset: number; size: number }[] = [];
  let spoolSize = 0;
  const [served, offered] = snapshots;
  const isReleased = (uri: string): boolean => releasedPoints.has(directoryOf(uri));
  const sources = [
    { path: served, supplies: (uri: string) => !isReleased(uri) },
    { path: offered, supplies: isReleased },
  ];
  for (const { path, supplies } of sources) {
    const nameInErrors = path;
    await eachObject(path, nameInErrors, stop, (uri, base64) => {
      if (!supplies(uri)) return;
      const text = `<publish uri="${escapeXml(uri)}">${base64.toString('latin1')}</publish>\n`;
      writeFileSync(spoolFile.fd, text, 'latin1');
      elements.push({ uri, offset: spoolSize, size: text.length });
      spoolSize += text.length;
    });
  }
  elements.sort((a, b) => Number(a.uri > b.uri) - Number(a.uri < b.uri));
  const forEachElement = async (visit: (element: Buffer) => void): Promise<void> => {
    for (const [index, { offset, size }] of elements.entries()) {
      const element = Buffer.alloc(size);
      readSync(spoolFile.fd, element, 0, size, offset);
      visit(element);
      if (index % 1000 === 0) await yieldToEvents(stop);
    }
  };

  const contentHash = createHash('sha256');
  await forEachElement((element) => contentHash.update(element));
  const digest = contentHash.digest('hex');
  const session = formatAsUuid(digest);
  const rootAttributes = `${namespace} session_id="${session}" serial="1"`;
  const path = `${session}/1/${digest.slice(-16)}/snapshot.xml`;

  const snapshotHash = createHash('sha256');
  await using snapshot = await open(join(directory, 'snapshot'), 'w');
  const write = (part: Buffer | string): void => {
    snapshotHash.update(part);
    writeFileSync(snapshot.fd, part);
  };
  write(`<snapshot ${rootAttributes}>\n`);
  await forEachElement(write);
  write('</snapshot>\n');
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  renameSync(join(directory, 'snapshot'), join(directory, path));

  const rrdpBaseUri = directoryOf(notificationUri.text);
  const uri = escapeXml(rrdpBaseUri + path);
  const reference = `<snapshot uri="${uri}" hash="${snapshotHash.digest('hex')}"/>`;
  const bytes = Buffer.from(`<notification ${rootAttributes}>\n  ${reference}\n</notification>\n`);
  writeFileSync(join(directory, notificationUri.fileName), bytes);
  return parseNotification('the interim version', bytes, notificationUri);
}

/** RRDP requires a version 4 UUID as the session ID. The 4 is its version, the 8 its variant. */
const formatAsUuid = (hex: string): string =>
  hex.replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5');

const escapeXml = (uri: string): string =>
  uri
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
