/**
 * The owner, the mode and the needs of each path on which a service depends. Code that creates such a
 * path takes its owner and mode from here. `init`, `upgrade` and the agent check servers against it.
 *
 * Invariant: a row demands only what a service needs or a secret requires. So a stricter mode or
 * another group that does no harm stays. The operator's own files have no owner or mode here.
 */
import { krillsyncUid, krillUid, onVolume, paths } from './paths.ts';
import { accessLogs } from './services.ts';

/** `install` creates these where the ids are free. Hardening tools take files without an account for orphans. */
export const systemAccounts = [
  { name: 'krillmanager-krill', id: krillUid, service: 'Krill' },
  { name: 'krillmanager-sync', id: krillsyncUid, service: 'krillsync' },
] as const;

/**
 * - `owner`: only its owner needs it.
 * - `public`: services with other user ids read it, too.
 * - `secret`: nobody else may read it.
 */
type Audience = 'owner' | 'public' | 'secret';

export interface OwnedPath {
  readonly path: string;
  /** Also the id of its group. */
  readonly uid: number;
  /** It is created with this mode. */
  readonly mode: number;
  readonly audience: Audience;
  /** The audience of everything below the path, which has the same owner. A deeper row with `contents` overrides it. */
  readonly contents?: Audience;
  /** Files in it that root writes. Those that a service reads need their own rows. */
  readonly except?: readonly string[];
}

/** Free space in MiB: before the path gets a cluster's data, for an upgrade, and at any time. */
type SpaceNeeds = Readonly<Record<'newData' | 'upgrade' | 'always', number>>;

export interface PathNeeds {
  readonly path: string;
  /** `no-link`: systemd refuses a symbolic link in place of the directories of a unit. */
  readonly needs?: 'no-link' | 'execute' | 'write';
  readonly space?: SpaceNeeds;
}

/** The largest part of an upgrade's need is for the backup and the images. */
const dataSpace: SpaceNeeds = { newData: 2048, upgrade: 1024, always: 256 };

const ownedBy =
  (uid: number) =>
  (path: string, mode: number, audience: Audience, contents?: Audience): OwnedPath => ({
    path,
    uid,
    mode,
    audience,
    ...(contents && { contents }),
  });
const [ofRoot, ofKrill, ofKrillsync] = [ownedBy(0), ownedBy(krillUid), ownedBy(krillsyncUid)];

const mounted = (path: string): string => `${paths.volume}/${path}`;

const pathTable: readonly (PathNeeds | (PathNeeds & OwnedPath))[] = [
  { path: paths.hosts, needs: 'write' },
  { path: paths.brick, space: dataSpace },

  // An upgrade unpacks its archive here. Krill's and krillsync's containers use the release.
  { ...ofRoot(paths.releases, 0o755, 'owner'), space: { newData: 0, upgrade: 512, always: 0 } },
  ofRoot(paths.release, 0o755, 'public', 'public'),
  { ...ofRoot(`${paths.release}/krillmanager`, 0o755, 'public'), needs: 'execute' },

  { ...ofRoot(paths.state, 0o755, 'owner'), needs: 'no-link', space: dataSpace },
  ofRoot(paths.identity, 0o755, 'owner', 'secret'),
  ofRoot(paths.keyStore, 0o755, 'owner', 'secret'),
  ofRoot(paths.storageTls, 0o700, 'secret'),
  ofRoot(paths.mirror, 0o700, 'secret'),
  ofRoot(paths.serving, 0o755, 'public'),
  ofRoot(paths.webroot, 0o755, 'public'),
  ...['origin', 'peers', 'ta'].map((name) =>
    ofRoot(`${paths.serving}/${name}`, 0o755, 'public', 'public'),
  ),
  ofRoot(`${paths.serving}/tls/server.key`, 0o600, 'secret'),
  ofRoot(`${paths.serving}/tls/internal.key`, 0o600, 'secret'),
  ofKrillsync(paths.publish, 0o755, 'public'),
  ofKrillsync(`${paths.publish}/state`, 0o755, 'owner', 'owner'),
  ofKrillsync(`${paths.publish}/rrdp`, 0o755, 'public', 'public'),
  // One file of a tree has a row, so that a change of all files shows without a walk.
  ofKrillsync(`${paths.publish}/rrdp/notification.xml`, 0o644, 'public'),
  ofKrillsync(`${paths.publish}/rsync`, 0o755, 'public', 'public'),

  { ...ofRoot(paths.logs, 0o755, 'owner'), needs: 'no-link' },
  ofRoot(paths.accessLogs, 0o755, 'owner'),
  // Their writer is root without CAP_DAC_OVERRIDE, so it has to own them.
  ...accessLogs.map((name) => ofRoot(`${paths.accessLogs}/${name}`, 0o640, 'owner')),
  ofKrill(paths.messages, 0o700, 'owner', 'owner'),

  { ...ofRoot(paths.run, 0o755, 'owner'), needs: 'no-link' },
  ofRoot(paths.heartbeats, 0o755, 'public', 'public'),
  ofKrill(paths.supervisor, 0o755, 'owner', 'owner'),

  ofRoot(mounted(onVolume.tlsCaKey), 0o600, 'secret'),
  ofRoot(mounted(onVolume.certificateKey), 0o600, 'secret'),
  ofKrillsync(mounted(onVolume.barrier), 0o755, 'owner'),
  ofRoot(mounted(onVolume.accepted), 0o644, 'public'),
  // krillsync must reach the repository, and nothing else of Krill.
  ofKrill(mounted(onVolume.krill), 0o755, 'public'),
  ofKrill(mounted(onVolume.krillData), 0o711, 'public', 'owner'),
  {
    ...ofKrill(mounted(onVolume.krillGuard), 0o700, 'secret', 'owner'),
    except: [onVolume.krillSettings, onVolume.krillFormer].map(mounted),
  },
  ofRoot(mounted(onVolume.krillSettings), 0o644, 'public'),
  ofKrill(mounted(onVolume.krillRemoved), 0o755, 'owner', 'owner'),
  ofKrill(mounted(onVolume.trustAnchor), 0o755, 'owner'),
  ofKrill(mounted(onVolume.krillKeys), 0o700, 'owner', 'secret'),
  ofKrill(mounted(onVolume.krillLogins), 0o700, 'owner', 'secret'),
  ofKrill(mounted(`${onVolume.krillData}/ssl`), 0o700, 'secret'),
  ofKrill(mounted(`${onVolume.krillData}/repo`), 0o755, 'public'),
  ofKrill(mounted(`${onVolume.krillData}/repo/rrdp`), 0o755, 'public', 'public'),
  ofKrill(mounted(`${onVolume.krillData}/repo/rrdp/notification.xml`), 0o644, 'public'),
  // Krill's container mounts a tmpfs on each of these, which inherits the mode of its mount point.
  ofKrill(mounted(`${onVolume.krillData}/repo/rsync`), 0o1777, 'public'),
  ofKrill(mounted(`${onVolume.krillData}/.locks`), 0o1777, 'public'),
  ofKrill(mounted(onVolume.trialSigners), 0o700, 'owner'),
];

export const pathNeeds: readonly PathNeeds[] = pathTable.filter(({ needs }) => needs);
export const ownedPaths: readonly OwnedPath[] = pathTable.filter((row) => 'uid' in row);

/** @param path a directory without a row, such as Docker's, counts as one with data */
export const spaceNeedsOf = (path: string): SpaceNeeds =>
  pathTable.find((row) => row.path === path)?.space ?? dataSpace;

/** The owner and mode with which a path is created. @param path absolute, or relative to the volume */
export function accessOf(path: string) {
  const absolutePath = path.startsWith('/') ? path : mounted(path);
  const row = ownedPaths.find((each) => each.path === absolutePath);
  if (row === undefined) throw new Error(`the table of paths has no owner for ${path}`);
  return { mode: row.mode, uid: row.uid, gid: row.uid };
}

export interface Permissions {
  readonly uid: number;
  readonly mode: number;
}

/**
 * The found mode, with the bits that the audience needs, and without those that expose a secret or let anyone write.
 */
export function repairedMode({ uid, mode, audience }: OwnedPath, foundMode: number): number {
  const isRootsSecret = uid === 0 && audience === 'secret';
  const ownerBits = mode & (isRootsSecret ? 0o500 : 0o700);
  const requiredBits = audience === 'public' ? mode : ownerBits;
  const forbiddenBits = audience === 'secret' ? 0o077 : 0o002 & ~mode;
  return (foundMode | requiredBits) & ~forbiddenBits;
}

/** Derives the row for a file or directory below a `parent` that has `contents`. */
export function rowBelow(parent: OwnedPath, path: string, isDirectory: boolean): OwnedPath {
  const { uid, contents = 'owner' } = parent;
  // Secret files are protected by their own modes, because Krill makes their directories readable.
  const audience = isDirectory && contents === 'secret' ? 'owner' : contents;
  return { path, uid, mode: isDirectory ? 0o755 : 0o644, audience };
}

/** Such as "has the mode 0640 instead of 0644". Null if the row is satisfied. */
export function describeWrongPermissions(row: OwnedPath, found: Permissions): string | null {
  if (found.uid !== row.uid) return `belongs to user id ${found.uid} instead of ${row.uid}`;
  const mode = repairedMode(row, found.mode);
  if (mode === found.mode) return null;
  return `has the mode ${octal(found.mode)} instead of ${octal(mode)}`;
}

const octal = (mode: number): string => (mode & 0o7777).toString(8).padStart(4, '0');
