/** For an ordinary request. A manager without a quorum answers some requests only after 20 s. */
export const requestTimeoutMs = 25_000;
/** Agents ask for the membership often, and a manager that loses its quorum is silent for 20 s. */
export const membershipQuestionMs = 10_000;
/** For joining or leaving a Swarm. dockerd reports a failed join after 20 s and goes on trying. */
export const membershipTimeoutMs = 60_000;
/** For loading the image bundle, about 200 MB, from a slow disk. */
export const loadTimeoutMs = 600_000;
/** Added to a container's own grace time when it is stopped. */
export const stopMarginMs = 30_000;
/** For the question which node leads. Each check of the membership asks it, so it must be short. */
export const leaderTimeoutMs = 3_000;
/** An election without a majority is repeated after 10 to 20 s. */
export const electionTimeoutMs = 90_000;
/** A promoted worker becomes a manager once dockerd has renewed its certificate and joined Raft. */
export const roleTimeoutMs = 30_000;
/** Time for dockerd to finish a change that it has accepted. */
export const settleTimeoutMs = 20_000;
/** Time for a new NGINX or rsyncd to answer beside the old one. */
export const handoverTimeoutMs = 60_000;
export const pollMs = 200;

/** The newest API version that we have tested. The first releases of Docker 29 accept no client below 1.44, and 29.10 takes 1.40 again. */
export const newestApi = '1.44';

export const swarmPort = 2377;
/** The managers notice a dead worker after three missed heartbeats. Docker's default is 5 s. */
export const heartbeatSeconds = 2;
export const taskHistory = 5;

export const logMaxSize = '10m';
export const logMaxFiles = '3';
