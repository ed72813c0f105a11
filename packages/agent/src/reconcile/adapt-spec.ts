// All nodes get the same serving specification, which includes nginx.conf. These functions adapt that file to one node.
import type { Ip, ServingSpec } from '@krillmanager/core';

/** Without IPv6 in the kernel ("ipv6.disable=1"), NGINX does not start if it is to listen on it. */
export const withoutIpv6 = (spec: ServingSpec): ServingSpec =>
  replaceInFiles(spec, /^[ \t]*listen \[::\]:.*\n/gm, '');

/**
 * For a drained node. NGINX still answers, but closes each connection after one request: by
 * "Connection: close", or GOAWAY in HTTP/2. Otherwise a load balancer could keep its old
 * connections for a long time.
 */
export const drainedSpec = (spec: ServingSpec): ServingSpec =>
  replaceInFiles(spec, /^([ \t]*keepalive_requests) \d+;/gm, '$1 1;');

/**
 * Marks `nodes` as "backup" in NGINX's upstream for Krill, because another program is reported on
 * Krill's port there. NGINX still tries them if all others refuse, so an outdated report does no
 * harm.
 */
export function withBackupUpstreams(spec: ServingSpec, nodes: readonly Ip[]): ServingSpec {
  const markAsBackup = (upstream: string): string => {
    const newUpstream = upstream.replaceAll(
      /server \[?([\da-f.:]+?)\]?:\d+ max_fails=0/g,
      (server, ip) => (nodes.includes(ip) ? `${server} backup` : server),
    );
    // NGINX rejects an upstream that has only backup servers.
    const hasPrimaryServer = /\d max_fails=0;/.test(newUpstream);
    return hasPrimaryServer ? newUpstream : upstream;
  };
  const files = spec.files.map((file) => ({
    ...file,
    content: file.content.replaceAll(/upstream krill(?:_again)? \{[^}]*/g, markAsBackup),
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
