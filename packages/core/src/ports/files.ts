import type { FileEncoding } from '../base/decode-text.ts';
import type { Ip } from '../base/ip.ts';

export const rootOnly = { mode: 0o600, uid: 0, gid: 0 } as const;
export const readableToAll = { mode: 0o644, uid: 0, gid: 0 } as const;
export const openDirectory = { mode: 0o755, uid: 0, gid: 0 } as const;

export interface MountState {
  readonly mounted: boolean;
  /** The mount answers within its deadline. */
  readonly answering: boolean;
  /** A killed process that the mount blocks, though it answers others: "NAME (PID)". */
  readonly holds?: string;
  /** When it was mounted, milliseconds since the epoch; 0 if it is not mounted. */
  readonly sinceMs: number;
}

/** The volume's mount on this machine: a systemd mount unit over an immutable mount point. */
export interface VolumeMount {
  state(): Promise<MountState>;
  /** Mounts the volume by the local glusterd. Remounts it if it is silent or blocks a process. */
  mount(volume: string): Promise<void>;
  unmount(): Promise<void>;
  /**
   * Kills the volume's client if it does not answer now. All calls that hang in it fail, and the volume
   * must be mounted again. Callers first wait long enough.
   * @returns whether it did not answer
   */
  endSilent(): Promise<boolean>;
  /** The bricks to which the client is connected, as sorted "HOST:PATH"; empty if it is silent. */
  connectedBricks(): Promise<readonly string[]>;
}

/**
 * Files on the volume, by path relative to its root. Every call has a deadline and runs in a child
 * process. A FUSE mount that hangs would otherwise block the caller's file threads.
 */
export interface VolumeFiles {
  /** Null if there is no such file. @throws UserError if the volume does not answer in time. */
  read(path: string): Promise<string | null>;
  /** Writes a temporary file, syncs and renames it. Missing directories get mode 0755. */
  write(path: string, content: string, access: FileAccess): Promise<void>;
  /** Creates the directory, or changes the owner and mode of an existing one. */
  directory(path: string, access: FileAccess): Promise<void>;
  /** Names in a directory, sorted; empty if it does not exist. */
  list(path: string): Promise<readonly string[]>;
  /** Removes a file, or a directory with its contents. No error if it does not exist. */
  remove(path: string): Promise<void>;
  /** Renames within the same directory. @throws if the new name exists. */
  rename(path: string, name: string): Promise<void>;
}

export interface FileAccess {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Marked entries in /etc/hosts, so that the nodes need no name service. */
export interface HostNames {
  /** Addresses that have a marked entry. */
  named(): Promise<readonly Ip[]>;
  /** Makes the marked entries exactly these. Every name's address stays reachable by name. */
  assign(ips: readonly Ip[]): Promise<void>;
}

export interface Units {
  isActive(unit: string): Promise<boolean>;
  /** Enables the unit for boot and starts it now. */
  enable(unit: string): Promise<void>;
  restart(unit: string): Promise<void>;
  disable(unit: string): Promise<void>;
}

/** Files on this machine's own disk, by absolute path. Never for files on the volume. */
export interface HostFiles extends Pick<VolumeFiles, 'directory' | 'list' | 'remove'> {
  /** Null if there is no such file. */
  read(path: string, encoding?: FileEncoding): Promise<string | null>;
  /** Writes a temporary file, syncs and renames it. Missing directories get mode 0755. */
  write(path: string, content: string, access: FileAccess, encoding?: FileEncoding): Promise<void>;
  /** Writes the whole file system of this path to its disk, also what other programs wrote. */
  sync(path: string): Promise<void>;
}
