/**
 * How much of NGINX and Krill the requests to Krill may take. Anybody can send them, and Krill reads
 * a whole message before it knows the sender.
 *
 * Invariant: Krill has a body only while an NGINX has it, too. NGINX keeps a small body in the buffer
 * of its request, and any other in a spool: a tmpfs for each kind of message. So the number of
 * requests and the size of the spools bound the memory of both, whatever length a client declares.
 */

import { mebibyte } from '../base/units.ts';
import type { KrillCapabilities } from '../config/krill-capabilities.ts';
import { messageBytes } from '../config/krill-settings.ts';
import { limits } from '../config/limits.ts';
import type { ClusterSettings } from '../config/settings.ts';

type Settings = Pick<ClusterSettings, 'krill' | 'limits' | 'nodes'>;

/** Enough for the manifest of a CA with about a thousand objects. */
const bufferBytes = 128 * 1024;
/** The memory that such a request takes in Krill, with its headers and its TLS connection. */
const requestBytes = 1.5 * bufferBytes;
/** The share of Krill's memory for such requests, from all nodes. */
const requestShare = 1 / 8;
const minRequestsPerNode = 192;

/** How many simultaneous requests to Krill each NGINX worker admits, in total and from one address. */
export function requestLimits({ limits: { krillMiB, nginxMiB }, nodes }: Settings) {
  const byKrill = (krillMiB * mebibyte * requestShare) / requestBytes / nodes.length;
  // NGINX has 32 connections for each MiB up to this size, and a request that waits for Krill takes nine.
  const byNginx = Math.min(nginxMiB, 2048);
  const perNode = Math.min(Math.max(minRequestsPerNode, byKrill), byNginx);
  const perWorker = Math.floor(perNode / limits.nginxWorkers);
  return { bufferBytes, perWorker, perAddress: Math.floor(0.6 * perWorker) };
}

const minPauseMs = 500;
const maxPauses = 60;

/**
 * A request waits for Krill by pauses between attempts. Each attempt takes memory until the request
 * ends (docs/adr/0041). So a longer wait has longer pauses, and not more of them.
 */
export function waitInPauses(waitSeconds: number) {
  const waitMs = 1000 * waitSeconds;
  const pauseMs = Math.max(minPauseMs, Math.ceil(waitMs / maxPauses));
  return { waitSeconds, pauseMs, pauses: Math.ceil(waitMs / pauseMs) };
}

/** A spool holds one message of the largest size, counted as 4 MiB or more, and a sixteenth extra for smaller ones. */
const spoolFor = (largestBytes: number): number =>
  Math.ceil((Math.max(largestBytes / mebibyte, 4) * 17) / 16) * mebibyte;

export function spoolBytes(settings: Pick<Settings, 'krill'>) {
  const { publication, provisioning, api } = messageBytes(settings);
  return {
    publication: spoolFor(publication),
    provisioning: spoolFor(provisioning),
    api: spoolFor(api),
  };
}

/**
 * The spools count as NGINX's memory. If they exceed a third of it, the limit grows by the excess.
 * Open requests and relays get no share of their own, so all limits at once can exceed it.
 */
export function nginxMemoryBytes(settings: Settings): number {
  const { publication, provisioning, api } = spoolBytes(settings);
  const { nginxMiB } = settings.limits;
  const spoolsMiB = (publication + provisioning + api) / mebibyte;
  return (nginxMiB + Math.max(0, Math.ceil(spoolsMiB - nginxMiB / 3))) * mebibyte;
}

/** Krill's memory for each byte of a stranger's message. The suite `strangers` checks the factors. */
export const memoryPerByte = ({ verifiesFirst }: Pick<KrillCapabilities, 'verifiesFirst'>) =>
  verifiesFirst ? { publication: 2.5, provisioning: 2.5 } : { publication: 10, provisioning: 20 };

/** The most memory that unauthenticated clients can take in Krill. Its API reads no body without a login. */
export function floodBytes(settings: Settings, can: KrillCapabilities): number {
  const [spools, factors] = [spoolBytes(settings), memoryPerByte(can)];
  const bytesPerNode =
    spools.publication * factors.publication +
    spools.provisioning * factors.provisioning +
    requestLimits(settings).perWorker * limits.nginxWorkers * requestBytes;
  return settings.nodes.length * bytesPerNode;
}
