import {
  type Ip,
  isIp,
  minuteMs,
  mirrorsOnly,
  onVolume,
  originsForNginx,
  originsOf,
  parseIp,
  readableToAll,
} from '@krillmanager/core';
import type { NodeView, Task } from '@krillmanager/tasks';
import { failsAs, hasSettings, seeLog, settingsOf } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** NGINX reloads after each change, and some names have other addresses at each DNS query. */
const everyMs = 5 * minuteMs;

/** Tells a mirror's NGINX the addresses of its origins. They stay while the DNS fails. */
export function resolveOrigins({ files, network: { resolve } }: TaskPorts): Task {
  const addressesByHost = new Map<string, readonly Ip[]>();
  const originsIn = (view: NodeView) => originsOf(settingsOf(view));
  return {
    name: 'origins',
    roles: mirrorsOnly,
    everyMs: (_, view) =>
      originsIn(view).every(({ host }) => addressesByHost.has(host)) ? everyMs : minuteMs / 2,
    isNeeded: hasSettings,
    dependsOn: (view) => JSON.stringify(originsIn(view)),
    run: async (view) => {
      const origins = originsIn(view);
      for (const { host } of origins) {
        const addresses = (await resolve(host).catch(() => [])).filter(isIp).map(parseIp);
        if (addresses.length > 0) addressesByHost.set(host, [...new Set(addresses)].toSorted());
      }
      const text = originsForNginx(
        origins.map((each) => ({ ...each, addresses: addressesByHost.get(each.host) ?? [] })),
      );
      if ((await files.read(onVolume.origins)) !== text)
        await files.write(onVolume.origins, text, readableToAll);
    },
    explain: failsAs('action-fails', 'writing the addresses of the origins failed: ', seeLog),
  };
}
