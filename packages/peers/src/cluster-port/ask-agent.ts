import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { clusterPort, type HostFiles, type Ip, ownAddress, UserError } from '@krillmanager/core';
import { localStore, sendRequest } from '@krillmanager/host';
import { type Dial, dial } from './cluster-port.ts';
import { readIdentity } from './identity.ts';

const beginTimeoutMs = 5000;
/** If a node loses its power during an answer, the connection is given up after about 10 s. */
const keepAliveMs = 5000;

/**
 * The answer of another node's agent on the cluster port.
 * @param body makes the request a POST
 * @throws Error if there is none in time
 */
export async function askAgent(
  connection: Dial,
  path: string,
  answerMs: number = beginTimeoutMs,
  body?: string,
): Promise<IncomingMessage> {
  const method = body === undefined ? 'GET' : 'POST';
  const outgoing = request({ ...dial(connection), path, method });
  const timer = setTimeout(
    () => outgoing.destroy(new Error(`no answer in ${answerMs} ms`)),
    answerMs,
  );
  // The answer to a POST may take long to begin.
  if (body !== undefined) outgoing.setSocketKeepAlive(true, keepAliveMs);
  const answer = await sendRequest(outgoing, body).finally(() => clearTimeout(timer));
  // From now on there is no time limit, as long as the other machine is up.
  answer.socket.setKeepAlive(true, keepAliveMs);
  return answer;
}

export interface AskingMachine {
  readonly local: HostFiles;
  readonly addresses: () => readonly Ip[];
}

/** The same for a command, which asks with the certificate of this node's agent. */
export async function askNode(
  { local, addresses }: AskingMachine,
  peer: Ip,
  path: string,
  answerMs?: number,
  body?: string,
) {
  const [identity, { settings }] = [await readIdentity(local), await localStore(local).load()];
  const self = ownAddress(settings?.nodes ?? [], addresses());
  if (identity === null || self === null) {
    throw new UserError('the agent of this server has no certificate yet', {
      hint: `run the command on ${peer}, or see "krillmanager status"`,
    });
  }
  return askAgent({ self, peer, port: clusterPort, identity }, path, answerMs, body);
}
