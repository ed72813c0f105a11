/**
 * The timing of Krill's supervisor. It runs Krill only while it holds two locks on the shared
 * GlusterFS volume. A contender is a supervisor that tries to acquire them. A refusal is a reported
 * reason not to start Krill.
 *
 * Invariant: a node that is cut off kills its Krill before the bricks give its locks to another
 * node.
 */

import { krillStopSeconds } from '@krillmanager/core';

/** Every second, one of the two locks is released and taken again, in turn. */
export const renewEveryMs = 1000;
/** The pause between attempts while a contender briefly holds the lock that is being renewed. */
export const retryEveryMs = 10;
/**
 * If a renewal takes longer, the volume may be lost. Krill is killed before another host can get
 * the locks of a host that was cut off (6 s; docs/adr/0003).
 */
export const renewalOverdueMs = 4000;
/** If heartbeats have shown no majority for this long, this node may be the one that is cut off. */
export const majorityOverdueMs = 2000;
/** The loss of another node stalls the volume for 6 s. A longer silence is a fault of this node. */
export const maxRenewalAgeMs = 10_000;
/**
 * By this time after the firewalls cut a degraded node off from the volume, that node has killed
 * its Krill. The agents set their rules up to two seconds apart.
 */
export const maxShutOutKillMs = maxRenewalAgeMs + 2000;
/** In place of `maxRenewalAgeMs` on a single server, where no other Krill can start. */
export const maxRenewalAgeAloneMs = 120_000;
/** How often the age of the last renewal is checked. */
export const checkEveryMs = 100;
/**
 * The wait for the locks' release. Krill is killed after 4 s, and GlusterFS gives up on bricks
 * after 5 s.
 */
export const releaseTimeoutMs = 3000;

/** How long a planned stop of Krill may take. The container's own stop timeout allows this. */
export const krillStopMs = krillStopSeconds * 1000;
/** Of that time, open calls get this much. */
export const openCallsMs = 20_000;
/** If Krill's port is still open after this time, no agent is going to close it. */
export const portClosedMs = 5000;

export const acquireEveryMs = 500;
/** Longer than a stopping Krill keeps the locks, and than the locks of a lost host remain. */
export const longWaitMs = krillStopMs + 10_000;
/** A dead mount stays dead for this container. The next container gets the new mount. */
export const unreachableMs = 10_000;
/** For reading settings and writing state; longer than the loss of a node stalls the volume. */
export const preparationMs = 20_000;
/** How long a refusal stays before the container ends and Swarm starts another. */
export const refusalMs = 30_000;
/** How often the supervisor checks whether a refusal still applies. */
export const refusalEveryMs = 1000;

/** How often a running Krill is checked. */
export const pollIntervalMs = 20_000;
/**
 * A fault counts as lasting after this many checks in a row (12 minutes). Krill repeats a failed
 * exchange after 5 minutes, and never needs this long to write its repository.
 */
export const lastingChecks = 36;
/** Accepted changes that are unpublished for this many checks (less than 2 minutes) are reported. */
export const lateChecks = 5;
/** After this many answers (2 minutes), Krill counts as recovered from its earlier crashes. */
export const steadyChecks = 6;
/** After this many checks (5 minutes) without Krill's answers, its state counts as unknown. */
export const unansweredChecks = 15;
/** The same for checks that fail. A single one may fail because another node is lost. */
export const failedChecks = 3;

/** How often Krill's health endpoint is polled. */
export const hangCheckEveryMs = 2000;
/** A longer silence is reported. The loss of a node stalls Krill for 6 s, and an export for 10 s. */
export const reportSilenceAfterMs = 12_000;
/** A silent Krill hangs if none of its threads has run for this long. */
export const hangMs = 20_000;
/** A silent Krill that works is a fault after this time. NGINX has given up the call by then. */
export const busyFaultMs = 300_000;
/** After this time, it is taken to be in an endless loop. */
export const maxBusyMs = 3_600_000;

/** How often the progress of a Krill that does not answer yet is checked. */
export const progressEveryMs = 1000;
/** A Krill that does not answer is stopped after this long without progress. */
export const standstillMs = 240_000;
