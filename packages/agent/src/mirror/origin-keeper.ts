import {
  type Clock,
  fault,
  type Ip,
  isIp,
  messageOf,
  minuteMs,
  onVolume,
  originsForNginx,
  originsOf,
  parseIp,
  readableToAll,
  type VolumeFiles,
} from '@krillmanager/core';
import { isFresh, watch } from '../node/periodic.ts';
import type { View } from '../node/view.ts';

interface KeeperPorts {
  readonly files: Pick<VolumeFiles, 'read' | 'write'>;
  readonly resolve: (name: string) => Promise<readonly string[]>;
  readonly clock: Pick<Clock, 'now'>;
}

/** NGINX reloads after each change, and some names have other addresses at each question. */
const everyMs = 5 * minuteMs;

/** Tells a mirror's NGINX the addresses of its origins. They stay while the DNS fails. */
export function originKeeper({ files, resolve, clock }: KeeperPorts) {
  const known = new Map<string, readonly Ip[]>();
  let last = { origins: '', atMs: 0 };

  const keep = async ({ memory: { settings } }: Pick<View, 'memory'>): Promise<void> => {
    const origins = settings === null ? [] : originsOf(settings);
    const named = JSON.stringify(origins);
    if (
      origins.length === 0 ||
      (named === last.origins && isFresh(clock.now() - last.atMs, everyMs))
    )
      return;
    for (const { host } of origins) {
      const found = (await resolve(host).catch(() => [])).filter(isIp).map(parseIp);
      if (found.length > 0) known.set(host, [...new Set(found)].toSorted());
    }
    const isWhole = origins.every(({ host }) => known.has(host));
    last = { origins: named, atMs: isWhole ? clock.now() : clock.now() - everyMs + minuteMs / 2 };
    const text = originsForNginx(
      origins.map((each) => ({ ...each, addresses: known.get(each.host) ?? [] })),
    );
    if ((await files.read(onVolume.origins)) !== text)
      await files.write(onVolume.origins, text, readableToAll);
  };

  return watch(0, clock.now, (view: Pick<View, 'memory'>) =>
    keep(view).then(
      () => [],
      (error: unknown) => {
        last = { origins: '', atMs: 0 };
        const what = `writing the addresses of the origins failed: ${messageOf(error)}`;
        return [fault('action-fails', what, 'see "krillmanager logs agent"')];
      },
    ),
  );
}
