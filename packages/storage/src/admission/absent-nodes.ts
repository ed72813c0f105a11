/**
 * Decides which addresses are closed to GlusterFS because their nodes are absent (docs/adr/0044). A
 * single failed TLS handshake ends GlusterFS's healthy connections. So an address is closed before
 * another server (a stranger) can take it.
 *
 * Invariant: an address is closed only while its glusterd does not prove its key, and either its
 * heartbeats are missing or its handshakes fail. After an absence, a heartbeat does not end the checks:
 * a replaced server still has a valid certificate for its agent.
 */
import type { Ip } from '@krillmanager/core';
import type { KeyCheck } from './check-key.ts';

interface AbsencePorts {
  /** Whether the node's heartbeats arrive. */
  readonly hasHeartbeats: (node: Ip) => boolean;
  readonly checkKey: (node: Ip) => Promise<KeyCheck>;
  /** Runs after the node has proved its key, and before its address is opened. */
  readonly beforeOpening: (node: Ip) => Promise<void>;
  readonly monotonicMs: () => number;
}

interface Address {
  /** `absent`: its glusterd is silent. `suspect`: one handshake has failed. `stranger`: several in a row have. */
  state: 'open' | 'absent' | 'suspect' | 'stranger';
  /** When the node was last known to have this address. */
  provedAtMs: number;
  checkedAtMs: number;
  isChecking: boolean;
}

/** The pause between two checks. Each handshake leaves lines in a glusterd's log. */
const pausesMs = { open: 3000, absent: 0, suspect: 0, stranger: 5000 } as const;
/** A node that has just proved its key may be restarting its glusterd. */
const graceMs = 2000;

export function absentNodes({ hasHeartbeats, checkKey, beforeOpening, monotonicMs }: AbsencePorts) {
  let addresses = new Map<Ip, Address>();
  const never = Number.NEGATIVE_INFINITY;

  const check = async (node: Ip, address: Address): Promise<void> => {
    // A check that cannot be made is no evidence against the node.
    const result = await checkKey(node).catch(() => 'proved');
    if (result === 'proved') {
      if (address.state !== 'open') await beforeOpening(node);
      address.state = 'open';
      address.provedAtMs = monotonicMs();
    } else if (result === 'stranger') {
      // One handshake may fail because a glusterd is just stopping.
      address.state = ['suspect', 'stranger'].includes(address.state) ? 'stranger' : 'suspect';
    } else if (monotonicMs() - address.provedAtMs > graceMs) address.state = 'absent';
  };

  const follow = async (node: Ip, address: Address): Promise<void> => {
    if (address.state === 'open' && hasHeartbeats(node)) address.provedAtMs = monotonicMs();
    else if (
      !address.isChecking &&
      monotonicMs() - address.checkedAtMs >= pausesMs[address.state]
    ) {
      address.isChecking = true;
      await check(node, address).finally(() => {
        address.isChecking = false;
        address.checkedAtMs = monotonicMs();
      });
    }
  };

  const nodesWith = (predicate: (node: Ip, address: Address) => boolean): readonly Ip[] =>
    [...addresses].flatMap(([node, address]) => (predicate(node, address) ? node : []));

  return {
    /** Begins the checks that are due. @returns one promise for each node */
    follow: (otherNodes: readonly Ip[]): readonly Promise<void>[] => {
      const initialState = { state: 'open', provedAtMs: never, checkedAtMs: never } as const;
      addresses = new Map(
        otherNodes.map((node) => [
          node,
          addresses.get(node) ?? { ...initialState, isChecking: false },
        ]),
      );
      return [...addresses].map(([node, address]) => follow(node, address));
    },
    closed: () =>
      nodesWith((node, { state }) =>
        state === 'absent' ? !hasHeartbeats(node) : state !== 'open',
      ),
    strangers: () => nodesWith((_node, { state }) => state === 'stranger'),
    /** Whether each address was checked, or its node has sent a heartbeat. */
    isAllChecked: (): boolean =>
      [...addresses.values()].every((each) => Math.max(each.provedAtMs, each.checkedAtMs) > never),
  };
}
