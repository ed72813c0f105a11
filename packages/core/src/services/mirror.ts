import type { ClusterSettings, MirrorSettings } from '../model/cluster.ts';
import { bracketed, type Ip, isIp } from '../model/ip.ts';
import { paths } from '../paths.ts';
import { type BindMount, readable } from './container-spec.ts';

/** A server from which a mirror copies. */
export interface Origin {
  readonly uri: string;
  /** A name, or an address without brackets. */
  readonly host: string;
  readonly port: number;
  readonly path: string;
  /** The name that it is asked for. */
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
      return `upstream origin${at} { ${servers.join(' ') || 'server 127.0.0.1:9 down;'} }\n`;
    })
    .join('');

/** Below the serving directory. It is apart from the keys, because krillsync reads it. */
export const originAuthorityFile = 'origin/authority.pem';

/** The authorities of the origins, at the same path on the host and in a container. */
export function originAuthority({ originAuthorities }: ClusterSettings) {
  const isPublic = originAuthorities === undefined;
  const file = isPublic ? paths.authorities : `${paths.serving}/${originAuthorityFile}`;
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
];
