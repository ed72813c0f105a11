import {
  type Fault,
  fault,
  type HostFiles,
  type Installation,
  type Ip,
  isUnderWay,
  messageOf,
  onVolume,
  paths,
  type ReleaseChange,
  type ReleaseOrder,
  readableToAll,
  readJson,
  rootOnly,
  type Units,
  type VolumeFiles,
} from '@krillmanager/core';
import { recallJson } from '@krillmanager/host';
import { volumeFault } from '../node/explain-error.ts';
import { monotonicMs, watch } from '../node/periodic.ts';
import { ownAddress } from '../node/view.ts';
import { installationOf } from './installation.ts';
import type { InstalledRelease } from './installed-release.ts';

/** The agent looks less often while it rests. */
const lookEveryMs = 1000;

export const changeUnit = 'krillmanager-release.service';
export const changeUnitFile = `/etc/systemd/system/${changeUnit}`;
export const changeFile = `${paths.local}/release-change.json`;

interface KeeperPorts {
  readonly local: Pick<HostFiles, 'read' | 'write'>;
  readonly files: Pick<VolumeFiles, 'read'>;
  readonly units: Pick<Units, 'isActive' | 'enable'>;
}

interface Seen {
  readonly addresses: readonly Ip[];
  readonly volume: object | null;
  readonly memory: { readonly settings: { readonly nodes: readonly Ip[] } | null };
}

/**
 * Follows the order on the volume to install another release. The installation replaces this agent,
 * so it runs in a unit of its own. The unit runs the present release, which is known to work here.
 */
export function releaseKeeper(
  { local, files, units }: KeeperPorts,
  { release }: Pick<InstalledRelease, 'release'>,
  installedHere: () => Promise<Installation> = () => installationOf(release),
) {
  const begin = async (change: ReleaseChange): Promise<void> => {
    await local.write(changeFile, JSON.stringify(change), rootOnly);
    await local.write(changeUnitFile, unitText(change), readableToAll);
    await units.enable(changeUnit);
  };

  const ordered = async ({ volume, memory, addresses }: Seen): Promise<ReleaseOrder | null> => {
    const self = ownAddress(memory.settings?.nodes ?? [], addresses);
    if (volume === null || self === null) return null;
    return readJson<ReleaseOrder>(files, onVolume.releaseOrder(self));
  };

  const learn = async (): Promise<ReleaseChange | null> => {
    const change = await recallJson<ReleaseChange>(local, changeFile);
    // Each time, because `install` removes older releases only after it has started this agent.
    const installed = await installedHere();
    found.installation = { ...installed, ...(change && { change }) };
    return change;
  };

  const look = async (seen: Seen): Promise<void> => {
    const change = await learn();
    if (change !== null && isUnderWay(change)) {
      // Its unit may have been removed, or this agent died before it started the unit.
      if (!(await units.isActive(changeUnit))) await begin(change);
      return;
    }
    const order = await ordered(seen);
    const isNew = order !== null && order.id !== change?.id;
    if (isNew && order.from === release && order.to !== release) {
      await begin({ ...order, state: 'trying' });
    }
  };

  const found = Object.assign(
    watch(
      lookEveryMs,
      monotonicMs,
      (seen: Seen): Promise<readonly Fault[]> =>
        look(seen).then(
          () => [],
          (error: unknown) => [volumeFault(error) ?? changeFails(error)],
        ),
    ),
    {
      installation: null as Installation | null,
      /** Call it before the agent answers. Otherwise a release that is tried looks like a good one. */
      learn: () => learn().catch(() => null),
    },
  );
  return found;
}

const changeFails = (error: unknown): Fault =>
  fault(
    'release-change-fails',
    `the change of the release: ${messageOf(error)}`,
    'remove the cause: the agent tries again by itself',
  );

/** What `status` says about a change that failed; null if none did. */
export function describeReturn(installation: Installation | null): string | null {
  const { state, to, problem } = installation?.change ?? {};
  return state === 'returned' ? `release ${to} was not kept on this server: ${problem}` : null;
}

/** It is enabled, so that the change goes on after a power loss, even without an agent. */
const unitText = ({ from, to }: ReleaseChange): string => `[Unit]
Description=Krill Manager changes its release from ${from} to ${to}
Wants=network-online.target docker.service
After=network-online.target docker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${paths.releases}/${from}/krillmanager change-release
Restart=on-failure
RestartSec=5
UMask=0022

[Install]
WantedBy=multi-user.target
`;
