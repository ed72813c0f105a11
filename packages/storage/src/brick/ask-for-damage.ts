import { hourMs, type Ip } from '@krillmanager/core';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { readNames, requestNode } from '@krillmanager/peers/cluster-port/request-node';

/** Those of these files that fail their content check on a node's brick. */
export const askForDamage = (
  machine: AskingMachine,
  node: Ip,
  filePaths: readonly string[],
): Promise<readonly string[]> =>
  requestNode(machine)(node, '/damaged-files', hourMs, filePaths).then(readNames);
