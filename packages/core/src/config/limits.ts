import { mebibyte } from '../base/units.ts';

/** What a service may use by default. The size of a tmpfs counts against its container's memory. */
export const limits = {
  rsyncdMiB: 512,
  temporaryBytes: 64 * mebibyte,
  /** Enough for 8,000 connections with one file each. Docker refuses more than its own limit. */
  nofile: 16_384,
  pids: 256,
  /** For Krill and krillc, which start threads for each core of the server. */
  krillPids: 4096,
  /**
   * A fixed number, not one for each core: each reload starts as many new workers beside the old
   * ones. An idle connection takes about 17 kB of NGINX's memory; download-limits.ts has the rest.
   */
  nginxWorkers: 8,
  nginxConnectionsPerMiB: 32,
  rsyncMaxConnections: 200,
  /** Connections without a module yet. Each takes a megabyte of memory until it times out. */
  rsyncOtherConnections: 200,
  /**
   * The largest requests that Krill accepts: messages of CAs (RFC 8181, RFC 6492) and calls of its
   * API. Krill's own defaults are 32 MB, 1 MB and 256 kB. A CA with tens of thousands of objects
   * sends more at once, and a call with 4,000 ROAs has 400 kB.
   */
  messageBytes: {
    publication: 128 * mebibyte,
    provisioning: 16 * mebibyte,
    api: 16 * mebibyte,
  },
  /** Far above the needs of many validators behind one address, far below a worker's capacity. */
  requestsPerAddress: 1000,
  /**
   * In a notification. rpki-client never takes more, and Routinator takes none at all from a list of
   * more than 500. Krill's own limit does not apply to young deltas.
   */
  deltas: 300,
} as const;
