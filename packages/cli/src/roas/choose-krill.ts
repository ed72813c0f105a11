import { usageError } from '@krillmanager/core';
import { withConnection } from '@krillmanager/roas/server/connect';
import { serverSource } from '@krillmanager/roas/server/server-source';
import { serverTarget } from '@krillmanager/roas/server/server-target';
import type { KrillAccess, RoaContext } from './context.ts';
import { readServerAccess } from './server-access.ts';

export interface ChosenKrill extends KrillAccess {
  /** The only CA that counts. */
  readonly ca: string | undefined;
  /** Completes "there is no CA …". */
  readonly forLogin: string;
}

/** The Krill behind --server, or that of this node. @param name the command @throws UserError */
export async function chooseKrill(context: RoaContext, name: string): Promise<ChosenKrill> {
  const { options, environment, node } = context;
  const access = await readServerAccess(context);
  if (access !== null) {
    return {
      ca: options.ca ?? (environment['KRILL_CLI_MY_CA'] || undefined),
      forLogin: ' that this login may read',
      read: (work) => withConnection(access, context, ({ api }) => work(serverSource(api))),
      change: (work) =>
        withConnection(access, context, (connection) => work(serverTarget(connection, context))),
    };
  }
  if (node !== null) return { ...node.open(name), ca: options.ca, forLogin: '' };
  throw usageError(
    `this machine is no node, so "${name}" needs Krill's URL`,
    options.from === undefined
      ? 'give --server https://krill.example.net, or set KRILL_CLI_SERVER'
      : '--from works only on a node',
  );
}
