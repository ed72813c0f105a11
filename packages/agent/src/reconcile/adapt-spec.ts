// All nodes get the same serving specification. These functions adapt it to what one node sees.
import type { Ip, ServingSpec } from '@krillmanager/core';

/** Without IPv6 in the kernel ("ipv6.disable=1"), NGINX does not start if it is to listen on it. */
export const withoutIpv6 = (spec: ServingSpec): ServingSpec =>
  replaceInFiles(spec, /^[ \t]*listen \[::\]:.*\n/gm, '');

/**
 * NGINX answers as before, but ends each connection after one request: by "Connection: close", or
 * GOAWAY in HTTP/2. Otherwise a load balancer could keep its old connections for a long time.
 */
export const drainedSpec = (spec: ServingSpec): ServingSpec =>
  replaceInFiles(spec, /^([ \t]*keepalive_requests) \d+;/gm, '$1 1;');

/**
 * NGINX looks for Krill on these nodes only if all others refuse. So a wrong or outdated report does no
 * harm. It needs one server that is no backup.
 */
export function withBackupUpstreams(spec: ServingSpec, nodes: readonly Ip[]): ServingSpec {
  const markAsBackup = (upstream: string): string => {
    const newUpstream = upstream.replaceAll(
      /server \[?([\da-f.:]+?)\]?:\d+ max_fails=0/g,
      (server, ip) => (nodes.includes(ip) ? `${server} backup` : server),
    );
    return newUpstream.includes('max_fails=0;') ? newUpstream : upstream;
  };
  const files = spec.files.map((file) => ({
    ...file,
    content: file.content.replace(/upstream krill \{[^}]*/, markAsBackup),
  }));
  return { ...spec, files };
}

const replaceInFiles = (spec: ServingSpec, pattern: RegExp, replacement: string): ServingSpec => ({
  ...spec,
  files: spec.files.map((file) => ({
    ...file,
    content: file.content.replaceAll(pattern, replacement),
  })),
});
