import type { ServiceSettings } from './settings.ts';

/** The beginnings of a repository's URIs. Both end in "/". */
export interface RepositoryUris {
  readonly rrdp: string;
  readonly rsync: string;
}

export type UriSettings = Pick<ServiceSettings, 'domains' | 'uris'>;

export function repositoryUris({ domains, uris }: UriSettings): RepositoryUris {
  const port = uris.rrdpPort === undefined ? '' : `:${uris.rrdpPort}`;
  return {
    rrdp: `https://${domains.rrdp}${port}${uris.rrdpPath}`,
    rsync: `rsync://${domains.rsync}/${uris.rsyncModule}/`,
  };
}

export const notificationName = (settings?: Partial<Pick<UriSettings, 'uris'>> | null): string =>
  settings?.uris?.notification ?? 'notification.xml';

export const notificationUri = (settings: UriSettings): string =>
  `${repositoryUris(settings).rrdp}${notificationName(settings)}`;

/** The names and the section `uris` for these URIs; null if they have another form. */
export function settingsOfUris({ rrdp, rsync }: RepositoryUris) {
  const [, rrdpHost, port, rrdpPath] =
    /^https:\/\/([^/:]+)(?::(\d+))?(\/(?:.*\/)?)$/.exec(rrdp) ?? [];
  const [, rsyncHost, rsyncModule] = /^rsync:\/\/([^/:]+)\/(.+)\/$/.exec(rsync) ?? [];
  if (!rrdpHost || !rrdpPath || !rsyncHost || !rsyncModule) return null;
  return {
    domains: { rrdp: rrdpHost, rsync: rsyncHost },
    uris: { rrdpPath, ...(port !== undefined && { rrdpPort: Number(port) }), rsyncModule },
  };
}
