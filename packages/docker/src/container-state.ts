import {
  type ContainerState,
  ownerLabel,
  retired,
  specHashLabel,
  successor,
} from '@krillmanager/core';
import type { ContainerInfo, ContainerInspectInfo } from 'dockerode';
import { retiredName, successorName } from './create-options.ts';

const healths = ['healthy', 'unhealthy', 'starting'] as const;

/** Docker writes 0001-01-01T00:00:00Z for a time that is not set. */
const milliseconds = (time: string): number => Math.max(0, Date.parse(time) || 0);

const maxHealthOutputChars = 300;

function healthCheckOutput(health: ContainerInspectInfo['State']['Health']): string | null {
  if (health?.Status !== 'unhealthy') return null;
  const output = health.Log.at(-1)?.Output.trim().replace(/\s+/g, ' ') ?? '';
  return output === '' ? null : output.slice(0, maxHealthOutputChars);
}

export const containerState = (inspected: ContainerInspectInfo): ContainerState => ({
  name: inspected.Config.Labels[ownerLabel] ?? '',
  id: inspected.Id,
  specHash: inspected.Config.Labels[specHashLabel] ?? null,
  // Docker reports a container that waits for its next restart as "running".
  running: inspected.State.Running && !inspected.State.Restarting,
  health: healths.find((health) => health === inspected.State.Health?.Status) ?? 'none',
  illness: healthCheckOutput(inspected.State.Health),
  startedAtMs: milliseconds(inspected.State.StartedAt),
  restarts: inspected.RestartCount,
});

/** The state under the container's own name, so that a replacement and a retired container are listed apart. */
export function listedState(container: ContainerInspectInfo): ContainerState {
  const state = containerState(container);
  const { name } = state;
  // Docker's names begin with a slash.
  if (container.Name === `/${successorName(name)}`) return { ...state, name: successor(name) };
  return container.Name === `/${retiredName(name)}` ? { ...state, name: retired(name) } : state;
}

/** The fields that this file reads, as far as a listing has them. It lacks the time of the start. */
export const fromListing = ({ Id, Names, Labels, State }: ContainerInfo): ContainerInspectInfo =>
  ({
    Id,
    Name: Names[0],
    Config: { Labels },
    State: { Running: State === 'running', Restarting: false, StartedAt: '' },
    RestartCount: 0,
  }) as ContainerInspectInfo;
