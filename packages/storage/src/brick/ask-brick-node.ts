import { text } from 'node:stream/consumers';
import type { Ip } from '@krillmanager/core';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';

/**
 * Asks the agent of a node to read or change its brick.
 * @throws Error with the agent's reason. Its `cause` is the HTTP status
 */
export const askBrickNode =
  (machine: AskingMachine) => async (node: Ip, path: string, answerMs: number, body?: unknown) => {
    const answer = await askNode(machine, node, path, answerMs, JSON.stringify(body));
    if (answer.statusCode === 200) return answer;
    const reason = (await text(answer)) || `status ${answer.statusCode}`;
    throw new Error(`${node}: ${reason}`, { cause: answer.statusCode });
  };
