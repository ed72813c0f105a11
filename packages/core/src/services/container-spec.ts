import { contentHash } from '../base/canonical-json.ts';
import { field, type RecordOf, recordOf } from '../base/record-schema.ts';
import { limits } from '../config/limits.ts';

export type BindMount = RecordOf<typeof bindMountSchema>;
const bindMountSchema = recordOf(() => ({
  type: field.literal('bind'),
  source: field.text,
  target: field.text,
  readOnly: field.flag,
  /** The container gets this mount only if the source exists when it is made, and on the file system of this path. */
  ifOnDiskOf: field.text.optional(),
}));

export type TmpfsMount = RecordOf<typeof tmpfsMountSchema>;
const tmpfsMountSchema = recordOf(() => ({
  type: field.literal('tmpfs'),
  target: field.text,
  sizeBytes: field.number,
  /** Octal permissions as a number, e.g. 0o1777. */
  mode: field.number,
}));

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

export type HealthCheck = RecordOf<typeof healthCheckSchema>;
const healthCheckSchema = recordOf(() => ({
  argv: field.texts,
  intervalSeconds: field.number,
  timeoutSeconds: field.number,
  startSeconds: field.number,
  retries: field.number,
}));

/** One program in a container on the host's network. Swarm and plain Docker can both run it. */
export type ContainerSpec = RecordOf<typeof containerSpecSchema>;
export const containerSpecSchema = recordOf(() => ({
  name: field.text,
  image: field.text,
  /** The whole command line under Docker's init. Empty: the image's own. */
  argv: field.texts,
  /** The working directory; the image's own if absent. */
  directory: field.text.optional(),
  /** Never a secret. */
  env: field.map(field.text),
  /** "uid:gid", or null for the image's own. */
  user: field.textOrNull,
  /** All other capabilities are dropped. */
  capabilities: field.texts,
  mounts: field.record(bindMountSchema).or(field.record(tmpfsMountSchema)).array(),
  memoryBytes: field.number,
  pids: field.number,
  nofile: field.number,
  stopSignal: field.text,
  stopGraceSeconds: field.number,
  health: field.record(healthCheckSchema).nullable(),
  /** It has no network but its own loopback. Others use that of the host. */
  isOffline: field.flag.optional(),
  /** The container shares its ports with its successor, which takes over first (docs/adr/0016). */
  handsOver: field.flag.optional(),
  /** Increases with each restart by the operator, because a changed specification restarts it. */
  restarts: field.number.optional(),
}));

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
