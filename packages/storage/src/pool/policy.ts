/** The timeout of queries that glusterd answers from its own state or by asking its peers. */
export const questionSeconds = 30;
/** The timeout of a query to another server's glusterd, which may have just lost its power. */
export const otherViewSeconds = 10;
/** gluster checks each unhealed entry on every brick. Hundreds of entries take minutes on a busy server. */
export const healQuestionSeconds = 300;
/** Up to this number, entries are checked one by one. More are only counted, so as not to slow healing. */
export const fewToHeal = 20;
/** The timeout of changes. glusterd applies them to one peer after another. This is also gluster's default. */
export const changeSeconds = 120;
/** The time between gluster's own deadline and ours, after which we kill it. */
export const killMarginMs = 5_000;
/** How long a query waits for the pool's lock. A transaction locks the whole pool, usually for less than a second. */
export const busyTimeoutMs = 30_000;
/**
 * How long a change waits for the pool's lock. If a glusterd is lost during a transaction, its lock
 * stays. The timer of the other peers releases it after 180 s (mgmt_v3).
 */
export const busyChangeTimeoutMs = 200_000;
export const busyPauseMs = 200;
export const busyJitterMs = 800;
