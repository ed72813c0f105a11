import { type Ip, krillStopSeconds } from '@krillmanager/core';
import { applyNftRules } from '../firewall/shut-out-rules.ts';
import { runCommand } from '../run.ts';
import { tcpAnswers } from './tcp-answers.ts';

/** A table of its own, so that it is never saved for the next boot. */
const table = 'inet krillmanager_stopping';
const withoutTable = `table ${table}\ndelete table ${table}\n`;

/** Open connections go on. The rule expires, in case the agent dies. */
const refusalRules = (port: number): string => `${withoutTable}table ${table} {
  set ports {
    type inet_service; flags timeout;
    elements = { ${port} timeout ${krillStopSeconds}s }
  }
  chain input {
    type filter hook input priority filter - 10; policy accept;
    tcp dport @ports tcp flags & (syn | ack) == syn reject with tcp reset
  }
}
`;

/** @returns the number of connections that it has reset */
async function destroySockets(end: 'src' | 'dst', ip: Ip, port: number): Promise<number> {
  const options = ['--kill', '--tcp', '--all', '--numeric', '--no-header'];
  const { stdout } = await runCommand(['ss', ...options, end, `[${ip}]:${port}`], {
    timeoutMs: 10_000,
  });
  return stdout.match(/^ESTAB/gm)?.length ?? 0;
}

export type KrillSockets = ReturnType<typeof krillSockets>;

/** This node's TCP sockets from and to Krill's port. No call writes to a disk. */
export const krillSockets = (self: Ip, port: number) => ({
  isAccepting: (node: Ip): Promise<boolean> => tcpAnswers(node, port),
  refuseNew: (): Promise<void> => applyNftRules(refusalRules(port)),
  admitNew: (): Promise<void> => applyNftRules(withoutTable),
  /** Those of the Krill on this node, with its listener. */
  resetOwn: (): Promise<number> => destroySockets('src', self, port),
  resetTo: (node: Ip): Promise<number> => destroySockets('dst', node, port),
});
