import { printable } from '../base/decode-text.ts';
import { bracketed, type Ip, isIp } from '../base/ip.ts';
import { paths } from '../config/paths.ts';
import type { ClusterSettings, MirrorSettings } from '../config/settings.ts';
import { type Fault, fault } from '../faults/fault.ts';
import { type BindMount, readable } from './container-spec.ts';

/** A server from which a mirror copies. */
export interface Origin {
  readonly uri: string;
  /** A name, or an address without brackets. */
  readonly host: string;
  readonly port: number;
  readonly path: string;
  /** The host name that the mirror sends in its requests. */
  readonly name: string;
}

type Settings = Pick<ClusterSettings, 'publication' | 'domains'>;

/** Empty unless this is a mirror. */
export function originsOf({ publication, domains }: Settings): readonly Origin[] {
  return [publication?.origin ?? []].flat().map((uri) => {
    const [, written = '', port = 443, path = '/'] =
      /^https:\/\/(\[.*\]|[^/:]+)(?::(\d+))?(\/.*)$/.exec(uri) ?? [];
    const host = written.replace(/^\[|\]$/g, '');
    const name = publication?.originName ?? (isIp(host) ? domains.rrdp : host);
    return { uri, host, port: Number(port), path, name };
  });
}

/** NGINX does not start with a name that it cannot resolve, so it gets addresses only. */
export const originsForNginx = (
  origins: readonly (Origin & { readonly addresses: readonly Ip[] })[],
): string =>
  origins
    .map(({ addresses, port }, at) => {
      const servers = addresses.map((ip) => `server ${bracketed(ip)}:${port} fail_timeout=5s;`);
      // An upstream needs a server, so an origin without addresses gets a placeholder that is marked down.
      return `upstream origin${at} { ${servers.join(' ') || 'server 127.0.0.1:9 down;'} }\n`;
    })
    .join('');

/** Below the serving directory. It is apart from the keys, because krillsync reads it. */
export const originCaFile = 'origin/authority.pem';

/** The TLS CAs of the origins, at the same path on the host and in a container. */
export function originAuthority({ originAuthorities }: ClusterSettings) {
  const isPublic = originAuthorities === undefined;
  const file = isPublic ? paths.systemCas : `${paths.serving}/${originCaFile}`;
  const mount: BindMount = readable(isPublic ? file : `${paths.serving}/origin`);
  return { file, mount };
}

/** krillsync's options for the origins. */
export const originOptions = ({ origin, originName }: MirrorSettings): readonly string[] => [
  ...[origin].flat().map((uri) => `--origin=${uri}`),
  ...(originName === undefined ? [] : [`--origin-name=${originName}`]),
];

/** A mirror holds no update: its origin has decided what is published. */
export const mirrorOptions = (
  publication: MirrorSettings,
  settings: ClusterSettings,
): readonly string[] => [
  ...originOptions(publication),
  `--ca-file=${originAuthority(settings).file}`,
  `--poll-interval=${publication.pollSeconds}`,
  '--list-modules',
];

/**
 * Null if rsyncd here has each module of the origin.
 * @param listed what `krillsync --list-modules` reports
 */
export function missingModules(
  listed: unknown,
  { uris, rsync }: Pick<ClusterSettings, 'uris' | 'rsync'>,
): Fault | null {
  const modules = Array.isArray(listed) ? listed.map((name) => printable(String(name))) : [];
  const extra = [...(rsync.extra ?? '').matchAll(/^[ \t]*\[(.+?)\]/gm)];
  const served = [uris.rsyncModule.split('/')[0], ...extra.map(([, name]) => name?.trim())];
  const missing = modules.filter((name) => !served.includes(name));
  if (missing.length === 0) return null;
  const hasOneModule = modules.length === 1;
  return fault(
    'rsync-module-missing',
    `the origin has objects in the rsync ${hasOneModule ? 'module' : 'modules'} ${modules.join(', ')}, and this mirror does not serve ${missing.join(', ')}`,
    hasOneModule
      ? `set uris.rsyncModule to ${missing[0]}, and run "krillmanager init"`
      : `add each missing module to rsync.extra, with the lines "[${missing[0]}]" and "path = /publish/rsync/current/", and run "krillmanager init". All modules then show the same files`,
  );
}
