import { text } from 'node:stream/consumers';
import { type Ip, mebibyte, paths } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import { busyMs } from './agent-answer.ts';
import { type AskingMachine, askNode } from './cluster-port/ask-agent.ts';

/**
 * Asks an agent for events, a pause or a readmission: this server's over root's socket, another over mutual TLS.
 * There is no fallback to the plain port.
 * @param node null: this server
 * @throws Error if it does not answer
 */
export async function askControl(
  machine: AskingMachine,
  node: Ip | null,
  path: string,
  socketPath: string = paths.controlSocket,
): Promise<{ readonly status: number; readonly body: string }> {
  if (node === null || machine.addresses().includes(node)) {
    const { status, body } = await askHttp(`http://agent${path}`, {
      socketPath,
      timeoutMs: busyMs,
      largestBytes: 4 * mebibyte,
    });
    return { status, body: body.toString() };
  }
  const answer = await askNode(machine, node, path, busyMs);
  answer.socket?.setTimeout(busyMs, () => answer.destroy(new Error('its answer breaks off')));
  return { status: answer.statusCode ?? 0, body: await text(answer) };
}
