/** Enforces the bars in this node's firewall, and exchanges them with the other nodes. */
import { json } from 'node:stream/consumers';
import type { Agents, Ip } from '@krillmanager/core';
import { ownAddress, parseIp, parseOrNull, paths, servedPorts } from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import {
  applyNftRules,
  type BarredAddresses,
  barredBrickRules,
  brickState,
  monotonicMs,
  ownedBarRules,
  ownedTable,
} from '@krillmanager/host';
import { type AskingMachine, askNode } from '@krillmanager/peers/cluster-port/ask-agent';
import { barKeeper, isBrickGone, noBarredBricks, type Place } from './bar-keeper.ts';
import { type Bars, barsSchema, endBars, mergeBars, standingBars } from './bars.ts';
import { keepRules } from './keep-rules.ts';
import type { Membership } from './member-lists.ts';

export type BarPorts = AskingMachine & { readonly agents: Pick<Agents, 'facts'> };

const barsPath = '/brick-bars';
const answerTimeoutMs = 3000;
/** For a node that is silent, or has a release without this route. */
const retryMs = 10_000;

export function barWatch(machine: BarPorts, membership: () => Promise<Membership>) {
  const { local, agents } = machine;
  const firewall = keepRules(applyNftRules, monotonicMs);
  const holdRules = ownedTable('inet krillmanager_barred_held');
  const heldFirewall = keepRules((rules) => holdRules(rules || null), monotonicMs);
  let isHolding = false;
  let place: Place | null = null;
  let served: Parameters<typeof barredBrickRules>[2];
  let barred = noBarredBricks;
  let isExpiring = false;
  /** What each node was last told, and when it is told again. */
  const toldNodes = new Map<Ip, { readonly text: string; readonly againAtMs: number }>();

  const isOwnBarred = (): boolean =>
    barred.hasFormerBrick || barred.nodes.some((node) => node === place?.self);

  const applyRules = async (): Promise<void> => {
    const addresses: BarredAddresses = {
      nodes: barred.nodes.filter((node) => node !== place?.self),
      clients: isOwnBarred() ? (place?.nodes ?? []) : [],
    };
    const closesAny = addresses.nodes.length + addresses.clients.length > 0;
    // The first table outlasts this process, and the second a reload of the firewall.
    await firewall.set(barredBrickRules(addresses, isExpiring, served), closesAny);
    const heldRules = isHolding ? ownedBarRules(addresses, served) : null;
    await heldFirewall.set(heldRules ?? '', heldRules !== null);
  };

  const keeper = barKeeper({
    local,
    brickState: () => brickState(paths.brick),
    enforce: (newBarred) => {
      barred = newBarred;
      return applyRules();
    },
  });

  /** @returns null if this server is in no cluster */
  const update = async (): Promise<Bars | null> => {
    const { cluster, settings } = await membership();
    if (cluster === null || settings === null) {
      [place, barred] = [null, noBarredBricks];
      return applyRules().then(() => null);
    }
    const { nodes } = settings;
    place = { clusterId: cluster.id, nodes, self: ownAddress(nodes, machine.addresses()) };
    served = servedPorts(settings);
    return keeper.update(place);
  };

  const take = async (theirs: Bars, sender: Ip): Promise<Bars | null> => {
    const self = place?.self ?? null;
    if (place === null || self === null) return null;
    return keeper.update(place, (ours) => mergeBars(ours, theirs, sender, self));
  };

  /** @returns whether it need not be repeated */
  const swapBars = async (self: Ip, node: Ip, bars: Bars): Promise<boolean> => {
    const query = new URLSearchParams({ for: self, bars: JSON.stringify(bars) });
    const answer = await askNode(machine, node, `${barsPath}?${query}`, answerTimeoutMs);
    const theirs = await json(answer).catch(() => null);
    if (barsSchema(theirs)) return (await take(theirs, node)) !== null;
    if (answer.statusCode !== 404) return false;
    // Release 1.5.0 knows no bars, but it tells whether it has a brick.
    if (!standingBars(bars).includes(node)) return true;
    if (isBrickGone((await agents.facts(node))?.brick)) await take(endBars(bars, [node]), node);
    return false;
  };

  /** Never rejects. */
  const tell = async (node: Ip, bars: Bars): Promise<void> => {
    const self = place?.self ?? null;
    if (self === null || node === self) return;
    const text = JSON.stringify(bars);
    toldNodes.set(node, { text, againAtMs: monotonicMs() + retryMs });
    const isDone = await swapBars(self, node, bars).catch(() => false);
    if (isDone && toldNodes.get(node)?.text === text)
      toldNodes.set(node, { text, againAtMs: Number.POSITIVE_INFINITY });
  };

  const route: Route = async (query, response) => {
    const theirs = parseOrNull(query.get('bars'), barsSchema);
    const ours = theirs && (await take(theirs, parseIp(query.get('for') ?? '')));
    response.writeHead(ours === null ? 503 : 200).end(JSON.stringify(ours));
  };

  return {
    update,
    tell,
    /** Tells the nodes that are heard and may not know these bars. At rest it sends nothing. */
    spread: async (bars: Bars, hears: (node: Ip) => boolean): Promise<void> => {
      const nodes = place?.nodes ?? [];
      for (const node of nodes.filter((each) => !hears(each))) toldNodes.delete(node);
      const isDue = (node: Ip): boolean => {
        const told = toldNodes.get(node);
        return told?.text !== JSON.stringify(bars) || monotonicMs() >= told.againAtMs;
      };
      await Promise.all(
        nodes.filter((node) => hears(node) && isDue(node)).map((node) => tell(node, bars)),
      );
    },
    routes: { [barsPath]: route },
    place: () => place,
    barred: () => barred,
    isBarred: (node: Ip): boolean =>
      node === place?.self ? isOwnBarred() : barred.nodes.includes(node),
    failure: () => firewall.failure() ?? heldFirewall.failure(),
    /** From the next update on, a child process holds a copy of the rules. `release` ends it. */
    hold: (): void => {
      isHolding = true;
    },
    release: (): Promise<void> => {
      isHolding = false;
      return heldFirewall.set('', false);
    },
    /** From now on the rules expire, unless another agent sets them again. */
    letExpire: (): Promise<void> => {
      isExpiring = true;
      return applyRules();
    },
  };
}
