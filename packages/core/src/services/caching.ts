import { bracketed, isIp, parseIp } from '../base/ip.ts';
import { usageError } from '../base/user-error.ts';
import { servingAccess } from '../config/access.ts';
import type { Configuration } from '../config/schema.ts';

/** The texts of /etc/hosts and /etc/resolv.conf on the caching server. */
interface NameFiles {
  readonly hosts: string;
  readonly resolvConf: string;
}

/**
 * The variables of templates/nginx-caching.conf, as `it`.
 * @throws UserError (usage) if the configuration has another mode.
 */
export function cachingView(
  configuration: Configuration,
  nameFiles: NameFiles = { hosts: '', resolvConf: '' },
) {
  const { publication, tls, domains, access, ports, log } = configuration;
  if (publication.mode !== 'caching' || tls.mode !== 'own') {
    throw usageError(
      'this configuration is not for a caching server',
      'set publication.mode: caching and publication.origin (docs/caching.md); the NGINX of a cluster is configured by "init"',
    );
  }
  for (const path of [tls.certificate, tls.key]) {
    if (/^[\w./-]+$/.test(path)) continue;
    throw usageError(
      `${path} cannot be used in NGINX's configuration`,
      'use letters, digits, "_", "." and "-" in the path',
    );
  }
  // The schema accepts only such URIs.
  const [, host = '', port, path = '/'] =
    /^https:\/\/([^/:]+)(?::(\d+))?(\/.*)$/.exec(publication.origin) ?? [];
  const file = publication.notification.lastIndexOf('/') + 1;
  return {
    name: domains.rrdp,
    /** The path of the notification. All other files are below its directory. */
    notification: {
      directory: publication.notification.slice(0, file),
      file: publication.notification.slice(file),
    },
    certificate: tls.certificate,
    key: tls.key,
    /** Its path begins and ends with "/". */
    origin: {
      host,
      port: Number(port ?? 443),
      path,
      authority: publication.originAuthority,
      nameServers: nameServersFor(host, nameFiles),
    },
    cache: { directory: publication.cacheDirectory, mebibytes: publication.cacheMiB },
    access: servingAccess(access),
    ports,
    logLevel: log.level,
  };
}

/**
 * The name servers that NGINX may ask for this host while it runs. Its resolver knows neither
 * /etc/hosts nor search domains, so there are none if the address comes from those.
 */
function nameServersFor(host: string, { hosts, resolvConf }: NameFiles): readonly string[] {
  const fixedNames = hosts.replaceAll(/#.*/g, '').toLowerCase().split(/\s+/);
  if (isIp(host) || !host.includes('.') || fixedNames.includes(host.toLowerCase())) return [];
  const addresses = resolvConf.match(/(?<=^nameserver[ \t]+)[^\s#;]+/gm) ?? [];
  // NGINX refuses an address with a zone, such as fe80::1%eth0.
  return addresses.filter(isIp).map((address) => bracketed(parseIp(address)));
}
