import {
  field,
  type Ip,
  isIp,
  onVolume,
  parseIp,
  type RecordOf,
  recordOf,
} from '@krillmanager/core';

/** A node's request to join the Swarm again, as a file on the volume. The leader's agent answers it. */
export type JoinRequest = RecordOf<typeof joinRequestSchema>;
export const joinRequestSchema = recordOf(() => ({
  /** The clock of the asking node, milliseconds since the epoch; absent from older releases. */
  atMs: field.number.optional(),
}));

export const joinRequestPath = (ip: Ip): string => `${onVolume.requests}/${ip}.join`;

/** The node that asks; null if the name is not a request. */
export function parseJoinRequest(name: string): Ip | null {
  const ip = /^(.+)\.join$/.exec(name)?.[1] ?? '';
  return isIp(ip) ? parseIp(ip) : null;
}
