/**
 * The timing of Krill's two locks. A contender is a process that tries to acquire them.
 *
 * Invariant: a node that is cut off kills its Krill before the bricks give its locks to another
 * node.
 */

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
/** The wait for the locks' release. Krill is killed after 4 s, and GlusterFS gives up on bricks after 5 s. */
export const releaseTimeoutMs = 3000;

export const acquireEveryMs = 500;
/** A dead mount stays dead for this container. The next container gets the new mount. */
export const unreachableMs = 10_000;
