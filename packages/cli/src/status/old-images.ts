import { dayMs } from '@krillmanager/core';

const oldAfterDays = 90;

/** apt does not reach the programs in our images. @param refreshed begins with the images' build date */
export function noteOldImages(refreshed: string | undefined, nowMs: number): readonly string[] {
  if (refreshed === undefined) return [];
  const days = Math.floor((nowMs - Date.parse(refreshed.slice(0, 10))) / dayMs);
  if (days <= oldAfterDays) return [];
  return [
    `NGINX, rsync and OpenSSL lack Debian's security fixes of the last ${days} days: see docs/upgrading.md, "Security fixes"`,
  ];
}
