/** The timing of Krill's supervisor. A refusal is a reported reason not to start Krill. */

import { krillStopSeconds } from '@krillmanager/core';

/** How long a planned stop of Krill may take. The container's own stop timeout allows this. */
export const krillStopMs = krillStopSeconds * 1000;
/** Of that time, open calls get this much. */
export const openCallsMs = 20_000;
/** If Krill's port is still open after this time, no agent is going to close it. */
export const portClosedMs = 5000;

/** Longer than a stopping Krill keeps the locks, and than the locks of a lost host remain. */
export const longWaitMs = krillStopMs + 10_000;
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
/** After this time, a busy Krill is assumed to be in an endless loop. */
export const maxBusyMs = 3_600_000;

/** How often the progress of a Krill that does not answer yet is checked. */
export const progressEveryMs = 1000;
/** A Krill that does not answer is stopped after this long without progress. */
export const maxStallMs = 240_000;
