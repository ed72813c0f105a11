/** From this `DegradationScore` on, a disk, a brick or a link fails. A backup's freeze of 5 s reaches half of it. */
export const failingScore = 8;
/** Up to this score, a disk, a brick or a link counts as healthy. */
export const healthyScore = 2;

/** A disk also fails if its synced writes take this long. A ROA needs dozens of them in turn. A spinning disk takes a tenth. */
export const slowWriteMs = 300;
/** Its writes must also be this many times slower than those of the other bricks. */
export const slowerDiskTimes = 10;
