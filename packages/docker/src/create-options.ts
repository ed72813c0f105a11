import {
  type BindMount,
  type ContainerSpec,
  type HealthCheck,
  ownerLabel,
  retired,
  specHash,
  specHashLabel,
  successor,
  type TmpfsMount,
} from '@krillmanager/core';
import type { ContainerCreateOptions, HealthConfig, HostConfig, MountSettings } from 'dockerode';
import { logMaxFiles, logMaxSize } from './policy.ts';

/** Marks a container that can share its ports with its replacement. */
export const handoverLabel = 'net.krillmanager.hands-over';

/** The label that Docker sets on the container of a task. */
export const swarmServiceLabel = 'com.docker.swarm.service.name';

export const containerName = (component: string): string => `krillmanager-${component}`;
/** The name of a replacement until it takes over from the old container. */
export const successorName = (name: string): string => containerName(successor(name));
/** The name of a replaced container until it has finished its open requests. */
export const retiredName = (name: string): string => containerName(retired(name));

export const environment = (env: Readonly<Record<string, string>>): string[] =>
  Object.entries(env).map(([name, value]) => `${name}=${value}`);

const hostConfig = (spec: ContainerSpec): HostConfig => ({
  // Our programs are no init process. Docker's init passes signals on and reaps zombies.
  Init: true,
  NetworkMode: spec.isOffline ? 'none' : 'host',
  ReadonlyRootfs: true,
  CapDrop: ['ALL'],
  CapAdd: [...spec.capabilities],
  SecurityOpt: ['no-new-privileges'],
  Mounts: mountSettings(spec.mounts),
  Memory: spec.memoryBytes,
  // Equal to Memory: no swap. A publication server that swaps is slow; a killed one restarts.
  MemorySwap: spec.memoryBytes,
  PidsLimit: spec.pids,
  Ulimits: [{ Name: 'nofile', Soft: spec.nofile, Hard: spec.nofile }],
  LogConfig: { Type: 'json-file', Config: { 'max-size': logMaxSize, 'max-file': logMaxFiles } },
});

const program = (spec: ContainerSpec): ContainerCreateOptions => ({
  Image: spec.image,
  ...(spec.argv.length > 0 && { Entrypoint: [...spec.argv], Cmd: [] }),
  ...(spec.directory !== undefined && { WorkingDir: spec.directory }),
  Env: environment(spec.env),
  ...(spec.user !== null && { User: spec.user }),
  StopSignal: spec.stopSignal,
  StopTimeout: spec.stopGraceSeconds,
  Healthcheck: healthConfig(spec.health),
});

/** A container of the serving stack. dockerd restarts it. */
export const lastingOptions = (
  spec: ContainerSpec,
  name: string,
  mounts = spec.mounts,
): ContainerCreateOptions => ({
  ...program(spec),
  name,
  Labels: {
    [ownerLabel]: spec.name,
    [specHashLabel]: specHash(spec),
    ...(spec.handsOver && { [handoverLabel]: 'yes' }),
  },
  HostConfig: { ...hostConfig({ ...spec, mounts }), RestartPolicy: { Name: 'unless-stopped' } },
});

/** A container that runs once and is removed. It has no labels of ours, because it is not part of the serving stack. */
export const onceOptions = (spec: ContainerSpec, stdin: boolean): ContainerCreateOptions => ({
  ...program(spec),
  AttachStdin: stdin,
  OpenStdin: stdin,
  StdinOnce: stdin,
  AttachStdout: true,
  AttachStderr: true,
  HostConfig: { ...hostConfig(spec), AutoRemove: true, RestartPolicy: { Name: 'no' } },
});

/** Docker's API counts durations in nanoseconds. */
export const nanoseconds = (seconds: number): number => Math.round(seconds * 1e9);

const defaultStartSeconds = 5;

/** Undefined: the image's own check applies. */
export function healthConfig(check: HealthCheck | null): HealthConfig | undefined {
  if (!check) return undefined;
  return {
    Test: ['CMD', ...check.argv],
    Interval: nanoseconds(check.intervalSeconds),
    Timeout: nanoseconds(check.timeoutSeconds),
    // Docker 25 and later use 5 s by default, whatever the interval is.
    StartInterval: nanoseconds(Math.min(check.intervalSeconds, defaultStartSeconds)),
    StartPeriod: nanoseconds(check.startSeconds),
    Retries: check.retries,
  };
}

function mountSetting(mount: BindMount | TmpfsMount): MountSettings {
  if (mount.type === 'bind')
    return { Type: 'bind', Source: mount.source, Target: mount.target, ReadOnly: mount.readOnly };
  const TmpfsOptions = { SizeBytes: mount.sizeBytes, Mode: mount.mode };
  return { Type: 'tmpfs', Source: '', Target: mount.target, TmpfsOptions };
}

/**
 * The same for containers and services. Docker does not create a missing source for these mounts,
 * as it does for `-v`. So a bind fails if the volume is not mounted, and does not start empty.
 */
export const mountSettings = (mounts: readonly (BindMount | TmpfsMount)[]): MountSettings[] =>
  mounts.map(mountSetting);
