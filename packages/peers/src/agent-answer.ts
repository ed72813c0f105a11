import type { RecordSchema } from '@krillmanager/core';

/** Within this time, a server that is up accepts a connection. */
export const connectTimeoutMs = 2000;
/**
 * The time limit after the agent has accepted the connection, because its server may be busy. It is
 * longer than the agent's own time limits for NGINX, rsyncd, Docker and the volume.
 */
export const busyMs = 6000;

/** Null unless the body of an agent's answer is such a record. */
export function parseAnswer<Answer>(schema: RecordSchema<Answer>, body: Buffer): Answer | null {
  try {
    const value: unknown = JSON.parse(body.toString());
    return schema(value) ? value : null;
  } catch {
    return null;
  }
}
