import { contentHash } from '../base/canonical-json.ts';
import { limits } from '../config/limits.ts';

export interface BindMount {
  readonly type: 'bind';
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
}

export interface TmpfsMount {
  readonly type: 'tmpfs';
  readonly target: string;
  readonly sizeBytes: number;
  /** Octal permissions as a number, e.g. 0o1777. */
  readonly mode: number;
}

export const readable = (source: string, target = source): BindMount => {
  return { type: 'bind', source, target, readOnly: true };
};

export const writable = (source: string, target: string): BindMount => {
  return { type: 'bind', source, target, readOnly: false };
};

export const tmpfs = (
  target: string,
  sizeBytes: number = limits.temporaryBytes,
  mode = 0o1777,
): TmpfsMount => ({ type: 'tmpfs', target, sizeBytes, mode });

export interface HealthCheck {
  readonly argv: readonly string[];
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  readonly startSeconds: number;
  readonly retries: number;
}

/** One program in a container on the host's network. Swarm and plain Docker can both run it. */
export interface ContainerSpec {
  readonly name: string;
  readonly image: string;
  /** The whole command line under Docker's init. Empty: the image's own. */
  readonly argv: readonly string[];
  /** The working directory; the image's own if absent. */
  readonly directory?: string;
  /** Never a secret. */
  readonly env: Readonly<Record<string, string>>;
  /** "uid:gid", or null for the image's own. */
  readonly user: string | null;
  /** All other capabilities are dropped. */
  readonly capabilities: readonly string[];
  readonly mounts: readonly (BindMount | TmpfsMount)[];
  readonly memoryBytes: number;
  readonly pids: number;
  readonly nofile: number;
  readonly stopSignal: string;
  readonly stopGraceSeconds: number;
  readonly health: HealthCheck | null;
  /** It has no network but its own loopback. Others use that of the host. */
  readonly isOffline?: true;
  /** The container shares its ports with its successor, which takes over first (docs/adr/0016). */
  readonly handsOver?: true;
  /** Increases with each restart by the operator, because a changed specification restarts it. */
  readonly restarts?: number;
}

/** A container that Swarm runs once, on a node that has all of the labels. */
export interface SingletonSpec extends ContainerSpec {
  readonly requireLabels: Readonly<Record<string, string>>;
  readonly restartDelaySeconds: number;
}

export const specHashLabel = 'net.krillmanager.spec';
export const ownerLabel = 'net.krillmanager.part';

/** Each observation and each status asks for it several times. */
const hashes = new WeakMap<ContainerSpec, string>();

export function specHash(spec: ContainerSpec): string {
  const hash = hashes.get(spec) ?? contentHash(spec);
  hashes.set(spec, hash);
  return hash;
}

/** The name suffixes of containers beside the current one (docs/adr/0016). */
const suffixes = { retired: '.old', successor: '.next' } as const;

/** A replaced container that completes its open requests. */
export const retired = (name: string): string => name + suffixes.retired;

export const isRetired = (name: string): boolean => name.endsWith(suffixes.retired);

/** A container that has not taken over yet. */
export const successor = (name: string): string => name + suffixes.successor;

export const isSuccessor = (name: string): boolean => name.endsWith(suffixes.successor);
