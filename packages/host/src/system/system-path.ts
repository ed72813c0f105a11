/** The PATH that systemd gives a unit. */
export const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * Appends the system's directories that a PATH lacks. Cron, and su without "-", give root a PATH
 * without /usr/sbin, where gluster and nft are. The caller's own directories still come first.
 */
export function withSystemPath(path: string | undefined): string {
  const directories = [...(path ? path.split(':') : []), ...systemPath.split(':')];
  return [...new Set(directories)].join(':');
}
