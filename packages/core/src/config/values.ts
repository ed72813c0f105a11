import { z } from 'zod';
import { isNetwork, isNodeAddress, parseIp } from '../base/ip.ts';

// A process parses only a few configurations, so zod's JIT compiler would cost more time than it saves.
z.config({ jitless: true });

// Schemas of values. Messages and documentation show `title`, the expected value, and
// `description`, the purpose of the key.

/** Krill publishes this name permanently, so it must not be an address or a local name. */
const isPublicName = (name: string): boolean =>
  !/(^|\.)(\d+|localhost|localdomain)$/.test(name.toLowerCase());

export const domainName = z
  .string()
  .max(253)
  .regex(/^(?!-)[a-z0-9-]{1,63}(?<!-)(\.(?!-)[a-z0-9-]{1,63}(?<!-))*$/i)
  .toLowerCase()
  .refine(isPublicName)
  .meta({ title: 'a domain name' });

/**
 * Krill refuses "ta" and "version". Its command line reads a leading "-" as an option. RFC 8183 allows "/", but Krill
 * does not find such a handle in its own paths. File names contain the handle and more, which limits its length.
 */
export const handle = z
  .string()
  .regex(/^(?!(ta|version|-.*)$)[-_A-Za-z0-9]{1,200}$/)
  .default('ca')
  .meta({
    title: 'a CA handle: up to 200 letters, digits, "-", "_"; no "-" first, not "ta" or "version"',
    description: 'handle of the certificate authority',
  });

export const absolutePath = z.string().regex(/^\//).meta({ title: 'an absolute path' });

/** A path that NGINX's configuration can contain without quotes. */
export const plainPath = (what: string, usual: string) =>
  z
    .string()
    .regex(/^(\/[A-Za-z0-9_.-]+)+$/)
    .default(usual)
    .meta({ title: 'an absolute path of letters, digits, "_", "." and "-"', description: what });

export const whole = (least: number, most: number, usual: number) =>
  z.int().min(least).max(most).default(usual);

export const count = (what: string, most: number) =>
  whole(1, most, 10).describe(`${what} that Krill makes`);

export const memory = (what: string, mebibytes: number) =>
  whole(128, 1_048_576, mebibytes).describe(`memory limit in MiB for ${what}`);

export const address = z
  .string()
  .refine(isNodeAddress)
  .transform(parseIp)
  .meta({ title: 'the IPv4 or IPv6 address of a server' });

export const port = (what: string, usual: number) =>
  whole(1, 65_535, usual).describe(`port on which ${what}; it does not change the published URIs`);

export const networks = z
  .array(
    z.string().refine(isNetwork).meta({ title: 'an address or a network such as 192.0.2.0/24' }),
  )
  .max(64)
  .meta({ title: 'a list of addresses and networks' });

/** As krillc or `status` writes it. The spaces are optional, because they separate the items in a variable. */
export const routePattern = /^\s*([\da-f.:]+\/\d+)\s*(?:=>|from)\s*(?:AS ?)?([1-9]\d{0,9})\s*$/i;

export const route = z
  .string()
  .refine((text) => isNetwork(routePattern.exec(text)?.[1] ?? ''))
  .meta({ title: 'a route such as "192.0.2.0/25 => 64496"' });

/**
 * A remote of rclone's configuration. The form with parameters, which may contain secrets, is
 * refused, because settings and arguments of programs are readable.
 */
export const remote = (example: string, what: string) =>
  z
    .string()
    .max(1000)
    .regex(/^[A-Za-z0-9_.][A-Za-z0-9_.+@-]*:[^\p{Cc}]*$/u)
    .optional()
    .meta({ title: `an rclone remote such as "${example}"`, description: what });

export const origin = z
  .string()
  .max(2000)
  .regex(/^https:\/\/[A-Za-z0-9.-]+(:[0-9]{1,5})?(\/[A-Za-z0-9_.~-]+)*\/$/)
  .meta({
    title: 'an https URI that ends in /',
    description: "URI of the directory that has the origin's notification file",
  });

const mirrorOrigin = z
  .string()
  .max(2000)
  .regex(/^https:\/\/([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(\/[A-Za-z0-9_.~-]+)*\/$/)
  .meta({ title: 'an https URI that ends in /' });

/** A mirror's origins. NGINX tries them in turn by internal redirects, and allows ten of those. So 8 is the limit. */
export const origins = z
  .union([mirrorOrigin, z.array(mirrorOrigin).min(1).max(8).meta({ title: 'a list of up to 8' })])
  .describe("URI of the directory that has the origin's notification file");

export const notificationPath = z
  .string()
  .max(2000)
  .regex(/^(\/[A-Za-z0-9_-][A-Za-z0-9_.-]*)+\.xml$/)
  .default('/rrdp/notification.xml')
  .meta({
    title: 'an absolute path that ends in .xml',
    description:
      'path of the notification file in its public URI; the snapshots and deltas must be below its directory',
  });

export const tokenFile = absolutePath
  .optional()
  .describe(
    "file with Krill's admin token, of 16 characters or more; if not set, `init` generates a token",
  );

export const email = z
  .string()
  .max(254)
  .regex(/^[\x21-\x2b\x2d-\x3e\x40-\x7e]+@[A-Za-z0-9.-]+$/)
  .meta({
    title: 'an e-mail address',
    description: 'contact address of your ACME account',
  });

export const letsEncrypt = 'https://acme-v02.api.letsencrypt.org/directory';

export const directory = z
  .string()
  .max(2000)
  .regex(/^https:\/\/[^\s/]+(\/\S*)?$/)
  .default(letsEncrypt)
  .meta({ title: 'an https URI', description: 'directory URL of the ACME server' });

/** NGINX answers 404 for all that begins with /metrics or /stats/. */
export const rrdpPath = z
  .string()
  .max(200)
  .regex(/^(?!\/metrics|\/stats\/)(\/[A-Za-z0-9_~-][A-Za-z0-9_.~-]*)*\/$/)
  .default('/rrdp/')
  .meta({ title: 'a path that begins and ends with "/", not below /metrics or /stats' });

/** In rsyncd.conf, a section "global" is no module. */
export const rsyncModule = z
  .string()
  .max(200)
  .regex(/^(?!global(\/|$))[\w-][\w.-]*(\/[\w-][\w.-]*)*$/)
  .default('repo')
  .meta({ title: 'a name such as "repo", or with directories: "repo/rpki"' });

export const ownLines = (what: string) =>
  z.string().max(65_536).optional().meta({ title: 'a text', description: what });

/** Docker cannot put anything over the root of a container. */
export const mountedPath = z
  .string()
  .regex(/^(\/[^/\p{Cc}]+)+\/?$/u)
  .meta({ title: 'an absolute path below /' });

/** A user and a password are refused, because settings are readable. */
export const proxyUrl = z
  .string()
  .regex(/^http:\/\/([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\]):\d{1,5}\/?$/)
  .optional()
  .meta({
    title: 'a URL such as "http://proxy.example.net:3128", without a password',
    description:
      'HTTP proxy for the outbound requests of Krill, the ACME client and rclone (docs/krill-settings.md)',
  });

export const proxyExceptions = z
  .array(
    z
      .string()
      .refine((text) => /^(\*?\.)?[A-Za-z0-9:][A-Za-z0-9.:-]*$/.test(text) || isNetwork(text))
      .meta({ title: 'a domain name, an address or a network' }),
  )
  .max(64)
  .default([])
  .meta({
    title: 'a list of domain names, addresses and networks',
    description:
      'servers that are reached without the proxy, as in `no_proxy`; a domain name includes its subdomains',
  });

export const everywhere: readonly string[] = ['0.0.0.0/0', '::/0'];
