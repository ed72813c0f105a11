import { hourMs, type Ip } from '@krillmanager/core';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { readNames, requestNode } from '@krillmanager/peers/cluster-port/request-node';

/** Those of these files that fail their content check on a node's brick. Null if that node has 1.6.0. */
export const askForDamage = (
  machine: AskingMachine,
  node: Ip,
  filePaths: readonly string[],
): Promise<readonly string[] | null> =>
  requestNode(machine)(node, '/damaged-files', hourMs, filePaths).then(readNames, (error: Error) =>
    error.cause === 404 ? null : Promise.reject(error),
  );
