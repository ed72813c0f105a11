import { json, text } from 'node:stream/consumers';
import { field, hourMs, type Ip, schemaOf } from '@krillmanager/core';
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

const pathsSchema = schemaOf(() => field.texts);

/** Those of these files that fail their content check on a node's brick. Null if that node has 1.6.0. */
export async function askForDamage(
  machine: AskingMachine,
  node: Ip,
  filePaths: readonly string[],
): Promise<readonly string[] | null> {
  const answer = await askBrickNode(machine)(node, '/damaged-files', hourMs, filePaths).then(
    json,
    (error: Error) => (error.cause === 404 ? null : Promise.reject(error)),
  );
  if (answer === null || pathsSchema(answer)) return answer;
  throw new Error(`${node} has sent no list of files`);
}

/** The body of a request. @throws Error if it is something else */
export async function readNames(request: NodeJS.ReadableStream): Promise<readonly string[]> {
  const names = await json(request);
  if (!pathsSchema(names)) throw new Error('a list of names is needed');
  return names;
}
