/** Within this time, a server that is up accepts a connection. */
export const connectTimeoutMs = 2000;
/**
 * The time limit after the agent has accepted the connection, because its server may be busy. It is
 * longer than the agent's own time limits for NGINX, rsyncd, Docker and the volume.
 */
export const busyMs = 6000;
