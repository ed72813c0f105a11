import { type Ip, messageOf, parseOrNull, type RecordSchema } from '@krillmanager/core';
import type { CommandMachine } from '../run/machine.ts';

export type NodeAnswer<T> =
  { readonly answer: T } | { readonly answer: null; readonly problem: string };

/** One authenticated question to an agent. @param node null: this server, if it is in no cluster */
export async function askAgentFor<T extends object>(
  { askControl }: CommandMachine,
  node: Ip | null,
  path: string,
  schema: RecordSchema<T>,
): Promise<NodeAnswer<T>> {
  try {
    const { status, body } = await askControl(node, path);
    const answer = status === 200 ? parseOrNull(body, schema) : null;
    if (answer === null) throw new Error(`an invalid answer with status ${status}`);
    return { answer };
  } catch (error) {
    return {
      answer: null,
      problem: `its agent does not answer (${messageOf(error)})`,
    };
  }
}
