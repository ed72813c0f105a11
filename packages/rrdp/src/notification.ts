import { deltasMaxCount } from './limits.ts';
import { exactAttributes, parseHash, parseRoot, parseSerial, type Version } from './rrdp-root.ts';
import { isBlank, RrdpScanner } from './rrdp-scanner.ts';
import { refuse } from './source-error.ts';
import { type NotificationUri, relativePath, showUri } from './uri.ts';

export interface FileReference {
  readonly uri: string;
  /** A path below the notification's directory, with valid segments only. */
  readonly path: string;
  /** SHA-256 in lower-case hexadecimal. */
  readonly hash: string;
}

export interface DeltaReference extends FileReference {
  readonly serial: number;
}

export interface Notification extends Version {
  readonly snapshot: FileReference;
  /** Newest first and without gaps. The first one has the notification's own serial. */
  readonly deltas: readonly DeltaReference[];
}

export const filesOf = ({ snapshot, deltas }: Notification): readonly FileReference[] => [
  snapshot,
  ...deltas,
];

/**
 * The deltas from `from` to the offered serial, oldest first. Undefined if the source does not
 * offer all of them (RFC 8182, 3.4.1).
 */
export function chainFrom(
  from: Version,
  offered: Pick<Notification, 'session' | 'serial' | 'deltas'>,
): readonly DeltaReference[] | undefined {
  const missingCount = offered.serial - from.serial;
  if (from.session !== offered.session || missingCount < 0) return undefined;
  return missingCount > offered.deltas.length
    ? undefined
    : offered.deltas.slice(0, missingCount).toReversed();
}

/** `what` names the file in messages. @throws SourceError if it violates RFC 8182 or 9674. */
export function parseNotification(what: string, bytes: Buffer, uri: NotificationUri): Notification {
  const found: { version?: Version; snapshot?: FileReference } = {};
  const deltas: DeltaReference[] = [];
  const scanner = new RrdpScanner(what, {
    root(name, attributes) {
      found.version = parseRoot(what, 'notification', name, attributes);
    },
    element(name, attributes, body) {
      const isDelta = name === 'delta';
      if (!isBlank(body)) throw refuse(`${what}: text in <${name}>`);
      if (!isDelta && name !== 'snapshot') throw refuse(`${what}: unknown element <${name}>`);
      if (!isDelta && found.snapshot) throw refuse(`${what}: more than one snapshot`);
      const names = isDelta ? ['uri', 'hash', 'serial'] : ['uri', 'hash'];
      const label = `${what}: ${name}`;
      const [text = '', hash = '', serial = ''] = exactAttributes(label, attributes, ...names);
      const file = { uri: text, path: relativePath(text, uri), hash: parseHash(label, hash) };
      if (isDelta) deltas.push({ serial: parseSerial(label, serial), ...file });
      else found.snapshot = file;
      if (deltas.length > deltasMaxCount)
        throw refuse(`${what}: more than ${deltasMaxCount} deltas`);
    },
  });
  scanner.write(bytes);
  scanner.end();
  const { version, snapshot } = found;
  if (!version || !snapshot) throw refuse(`${what}: no snapshot`);
  const { serial } = version;
  deltas.sort((a, b) => b.serial - a.serial);
  // RFC 8182, 3.5.1.3: deltas form one chain that ends at the notification's serial.
  const gap = deltas.findIndex((delta, i) => delta.serial !== serial - i);
  if (gap >= 0) throw refuse(`${what}: no delta ${serial - gap} of the chain up to ${serial}`);
  const notification = { ...version, snapshot, deltas };
  requireDistinct(filesOf(notification), uri.fileName);
  return notification;
}

/** Each file needs its own path, and no path may be a directory of another. */
function requireDistinct(files: readonly FileReference[], notificationName: string): void {
  const takenPaths = new Set([notificationName]);
  for (const { path, uri } of files) {
    if (takenPaths.has(path)) throw refuse(`URI ${showUri(uri)} is named twice`);
    takenPaths.add(path);
  }
  for (const { path, uri } of files) {
    const isDirectory = parents(path).some((parent) => takenPaths.has(parent));
    if (isDirectory) throw refuse(`URI ${showUri(uri)} is below the path of another file`);
  }
}

const parents = (path: string): readonly string[] =>
  path
    .split('/')
    .slice(0, -1)
    .map((_, i, all) => all.slice(0, i + 1).join('/'));

export function formatNotification({ session, serial, snapshot, deltas }: Notification): Buffer {
  const root = `<notification xmlns="http://www.ripe.net/rpki/rrdp" version="1" session_id="${session}" serial="${serial}">`;
  const file = ({ uri, hash }: FileReference) =>
    `uri="${uri.replaceAll('&', '&amp;')}" hash="${hash}"/>`;
  const lines = [
    root,
    `  <snapshot ${file(snapshot)}`,
    ...deltas.map((delta) => `  <delta serial="${delta.serial}" ${file(delta)}`),
    '</notification>',
    '',
  ];
  return Buffer.from(lines.join('\n'), 'latin1');
}

/** The notification that we serve. The bytes are the source's own unless deltas are left out. */
export interface Offer {
  readonly notification: Notification;
  readonly bytes: Buffer;
}

/** The offer with at most its newest `maxCount` deltas. */
export function trimDeltas<T extends Offer>(offer: T, maxCount: number | undefined): T {
  const { notification } = offer;
  if (maxCount === undefined || notification.deltas.length <= maxCount) return offer;
  const trimmed = { ...notification, deltas: notification.deltas.slice(0, maxCount) };
  return { ...offer, notification: trimmed, bytes: formatNotification(trimmed) };
}

/** The offer with only the deltas that are newer than the newest refused one (by SHA-256). */
export function withoutRefused<T extends Offer>(offer: T, refused: ReadonlyMap<string, string>): T {
  const refusedIndex = offer.notification.deltas.findIndex(({ hash }) => refused.has(hash));
  return refusedIndex < 0 ? offer : trimDeltas(offer, refusedIndex);
}
