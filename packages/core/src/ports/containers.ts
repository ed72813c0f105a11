import type { ContainerSpec } from '../services/container-spec.ts';
import type { DockerFacts } from '../status/node-facts.ts';

export interface ContainerState {
  readonly name: string;
  readonly id: string;
  readonly specHash: string | null;
  readonly running: boolean;
  readonly health: 'healthy' | 'unhealthy' | 'starting' | 'none';
  /** The output of the last health check, in one line; null unless the container is unhealthy. */
  readonly illness: string | null;
  /** Milliseconds since the epoch; 0 if it never started. */
  readonly startedAtMs: number;
  readonly restarts: number;
}

export type EngineInfo = DockerFacts;

/** The containers of the local dockerd that carry the product's label, and its images. */
export interface Containers {
  info(): Promise<EngineInfo>;
  list(): Promise<readonly ContainerState[]>;
  /** The containers that Swarm runs on this node for the product's services, by service name. */
  singletons(): Promise<readonly ContainerState[]>;
  /** All containers of a service that dockerd still has, running or not, by start time. */
  history(name: string): Promise<readonly ContainerState[]>;
  /**
   * Makes the container run exactly this spec. If the hash agrees, a stopped container is started.
   * Otherwise, or if that fails, the container is replaced. The restart policy is always `unless-stopped`.
   */
  apply(spec: ContainerSpec): Promise<void>;
  /** Sends SIGTERM, then SIGKILL, and removes the container. No error if it does not exist. */
  remove(name: string): Promise<void>;
  restart(name: string): Promise<void>;
  /** @throws UserError if no such container runs. */
  signal(name: string, signal: 'SIGHUP'): Promise<void>;
  /** The missing images, each as repository:tag. */
  missingImages(refs: readonly string[]): Promise<readonly string[]>;
  loadImages(archivePath: string): Promise<void>;
  /** Does nothing if the image is missing, or if a container has it. */
  removeImage(ref: string): Promise<void>;
  /**
   * Removes these images with all other tags of their repositories, and their containers.
   * @param keep the services whose running containers stay, and with them their images
   */
  discardImages(refs: readonly string[], keep: readonly string[]): Promise<void>;
  /** Runs the container to its end with these streams, and removes it. Returns the exit code. */
  runOnce(spec: ContainerSpec, streams: OnceStreams): Promise<number>;
}

export interface OnceStreams {
  readonly stdin: AsyncIterable<Uint8Array> | null;
  /** The program waits until its output is read. */
  readonly stdout: (chunk: Uint8Array) => void | Promise<void>;
  readonly stderr: (chunk: Uint8Array) => void | Promise<void>;
}
