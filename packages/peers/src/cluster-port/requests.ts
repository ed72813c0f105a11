import {
  field,
  type Ip,
  isIp,
  onVolume,
  parseIp,
  type RecordOf,
  recordOf,
} from '@krillmanager/core';

/** A node's request to a manager's agent, as a file on the volume. */
export interface NodeRequest {
  readonly ip: Ip;
  readonly wants: 'certificate' | 'join';
}

export type JoinRequest = RecordOf<typeof joinRequestSchema>;
export const joinRequestSchema = recordOf(() => ({
  /** The clock of the asking node, milliseconds since the epoch; absent from older releases. */
  atMs: field.number.optional(),
}));

export const requestPath = ({ ip, wants }: NodeRequest): string =>
  `${onVolume.requests}/${ip}.${wants}`;

/** Null if the name is not a request. The file stays as it is. */
export function parseRequest(name: string): NodeRequest | null {
  const dot = name.lastIndexOf('.');
  const [ip, wants] = [name.slice(0, dot), name.slice(dot + 1)];
  if (!isIp(ip) || (wants !== 'certificate' && wants !== 'join')) return null;
  return { ip: parseIp(ip), wants };
}
