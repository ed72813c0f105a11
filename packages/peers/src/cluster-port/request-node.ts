import { json, text } from 'node:stream/consumers';
import { field, type Ip, schemaOf } from '@krillmanager/core';
import { type AskingMachine, askNode } from './ask-agent.ts';

/**
 * Calls a route of a node's agent, with a body in JSON, and returns its successful answer.
 * @throws Error with the agent's reason. Its `cause` is the HTTP status
 */
export const requestNode =
  (machine: AskingMachine) => async (node: Ip, path: string, answerMs: number, body?: unknown) => {
    const answer = await askNode(machine, node, path, answerMs, JSON.stringify(body));
    if (answer.statusCode === 200) return answer;
    const reason = (await text(answer)) || `status ${answer.statusCode}`;
    throw new Error(`${node}: ${reason}`, { cause: answer.statusCode });
  };

const namesSchema = schemaOf(() => field.texts);

/** The body of a request or an answer. @throws Error if it is something else */
export async function readNames(body: NodeJS.ReadableStream): Promise<readonly string[]> {
  const names = namesSchema.parse(await json(body));
  if (names === null) throw new Error('a list of names is needed');
  return names;
}
