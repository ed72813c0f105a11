/**
 * A bar keeps a brick offline after `compare-copies --from` has given up its changes. This file enforces the bars
 * in the node's firewall, and exchanges them with the other nodes.
 */
import { json } from 'node:stream/consumers';
import type { Ip } from '@krillmanager/core';
import { ownAddress, parseIp, parseOrNull, paths, servedPorts } from '@krillmanager/core';
import {
  applyNftRules,
  type BarredAddresses,
  barredBrickRules,
  brickState,
  monotonicMs,
  ownedBarRules,
  ownedTable,
  type Route,
} from '@krillmanager/host';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';
import { barKeeper, type ClusterPosition, noBarredBricks } from './bar-keeper.ts';
import { type Bars, barsSchema, mergeBars } from './bars.ts';
import { keepRules } from './keep-rules.ts';
import type { Membership } from './member-lists.ts';

const barsPath = '/brick-bars';
const answerTimeoutMs = 3000;
/** The pause before the bars are sent again to a node that did not answer. */
const retryMs = 10_000;

export function barWatch(machine: AskingMachine, membership: () => Promise<Membership>) {
  const { local } = machine;
  const firewall = keepRules(applyNftRules, monotonicMs);
  const holdRules = ownedTable('inet krillmanager_barred_held');
  const heldFirewall = keepRules((rules) => holdRules(rules || null), monotonicMs);
  let isHolding = false;
  let position: ClusterPosition | null = null;
  let ports: Parameters<typeof barredBrickRules>[1];
  let barredBricks = noBarredBricks;
  /** What was last sent to each node, and when it is sent again. */
  const sentBars = new Map<Ip, { readonly text: string; readonly againAtMs: number }>();

  const isOwnBarred = (): boolean =>
    barredBricks.hasFormerBrick || barredBricks.nodes.some((node) => node === position?.self);

  const applyRules = async (): Promise<void> => {
    const addresses: BarredAddresses = {
      nodes: barredBricks.nodes.filter((node) => node !== position?.self),
      clients: isOwnBarred() ? (position?.nodes ?? []) : [],
    };
    const closesAny = addresses.nodes.length + addresses.clients.length > 0;
    // The first table outlasts this process, and the second a reload of the firewall.
    await firewall.set(barredBrickRules(addresses, ports), closesAny);
    const heldRules = isHolding ? ownedBarRules(addresses, ports) : null;
    await heldFirewall.set(heldRules ?? '', heldRules !== null);
  };

  const keeper = barKeeper({
    local,
    brickState: () => brickState(paths.brick),
    enforce: (newBarred) => {
      barredBricks = newBarred;
      return applyRules();
    },
  });

  /** @returns null if this server is in no cluster */
  const update = async (): Promise<Bars | null> => {
    const { cluster, settings } = await membership();
    if (cluster === null || settings === null) {
      [position, barredBricks] = [null, noBarredBricks];
      return applyRules().then(() => null);
    }
    const { nodes } = settings;
    position = { clusterId: cluster.id, nodes, self: ownAddress(nodes, machine.addresses()) };
    ports = servedPorts(settings);
    return keeper.update(position);
  };

  const mergePeerBars = async (peerBars: Bars, sender: Ip): Promise<Bars | null> => {
    const self = position?.self ?? null;
    if (position === null || self === null) return null;
    return keeper.update(position, (ownBars) => mergeBars(ownBars, peerBars, sender, self));
  };

  /** @returns whether the exchange is complete */
  const swapBars = async (self: Ip, node: Ip, bars: Bars): Promise<boolean> => {
    const query = new URLSearchParams({ for: self, bars: JSON.stringify(bars) });
    const answer = await askNode(machine, node, `${barsPath}?${query}`, answerTimeoutMs);
    const peerBars = barsSchema.parse(await json(answer).catch(() => null));
    return peerBars !== null && (await mergePeerBars(peerBars, node)) !== null;
  };

  /** Never rejects. */
  const sendBars = async (node: Ip, bars: Bars): Promise<void> => {
    const self = position?.self ?? null;
    if (self === null || node === self) return;
    const text = JSON.stringify(bars);
    sentBars.set(node, { text, againAtMs: monotonicMs() + retryMs });
    const isDone = await swapBars(self, node, bars).catch(() => false);
    if (isDone && sentBars.get(node)?.text === text)
      sentBars.set(node, { text, againAtMs: Number.POSITIVE_INFINITY });
  };

  const route: Route = async (query, response) => {
    const peerBars = parseOrNull(query.get('bars'), barsSchema);
    const ownBars = peerBars && (await mergePeerBars(peerBars, parseIp(query.get('for') ?? '')));
    response.writeHead(ownBars === null ? 503 : 200).end(JSON.stringify(ownBars));
  };

  return {
    update,
    sendBars,
    /** Sends the bars to the live nodes that may not know them. At rest it sends nothing. */
    broadcast: async (bars: Bars, hasHeartbeats: (node: Ip) => boolean): Promise<void> => {
      const nodes = position?.nodes ?? [];
      for (const node of nodes.filter((each) => !hasHeartbeats(each))) sentBars.delete(node);
      const isDue = (node: Ip): boolean => {
        const lastSent = sentBars.get(node);
        return lastSent?.text !== JSON.stringify(bars) || monotonicMs() >= lastSent.againAtMs;
      };
      await Promise.all(
        nodes
          .filter((node) => hasHeartbeats(node) && isDue(node))
          .map((node) => sendBars(node, bars)),
      );
    },
    routes: { [barsPath]: route },
    position: () => position,
    barred: () => barredBricks,
    isBarred: (node: Ip): boolean =>
      node === position?.self ? isOwnBarred() : barredBricks.nodes.includes(node),
    failure: () => firewall.failure() ?? heldFirewall.failure(),
    /** From the next update on, a child process holds a copy of the rules. `release` ends it. */
    hold: (): void => {
      isHolding = true;
    },
    release: (): Promise<void> => {
      isHolding = false;
      return heldFirewall.set('', false);
    },
  };
}
