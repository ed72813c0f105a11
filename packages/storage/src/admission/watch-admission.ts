/**
 * Decides with whom this node's GlusterFS may talk (docs/adr/0044). It closes the addresses of absent nodes, which
 * another server (a stranger) could take. It also enforces bars, which keep a brick offline whose changes were given
 * up. It has its own timer, because the agent's loop waits for the volume. The two parts do not wait for each other:
 * a brick's disk may hang.
 */

import { type Actions, type Fault, type Glusterd, type Ip, messageOf } from '@krillmanager/core';
import {
  absentNodeRules,
  applyNftRules,
  localStore,
  monotonicMs,
  within,
} from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { every, heartbeatTimeoutMs, type TaskPorts } from '@krillmanager/tasks';
import { readTlsFile } from '../glusterd/glusterfs-tls-files.ts';
import { readPoolPeers } from '../glusterd/read-pool-peers.ts';
import { absentNodes } from './absent-nodes.ts';
import { barredFault, firewallFault, formerBrickFault, strangerFault } from './admission-faults.ts';
import { barWatch } from './bar-watch.ts';
import { checkKey, type KeyCheck } from './check-key.ts';
import { keepRules } from './keep-rules.ts';
import { memberLists } from './member-lists.ts';

interface AdmissionPorts extends AskingMachine {
  readonly glusterd: Pick<Glusterd, 'tls'>;
  readonly actions: Pick<Actions, 'record'>;
  readonly link: Pick<TaskPorts['link'], 'seen'>;
  readonly log: (line: string) => void;
}

const everyMs = 1000;
/** The first mount waits this long for nodes that do not answer. */
const firstRoundMs = 1500;

export type Admission = ReturnType<typeof watchAdmission>;

export function watchAdmission(ports: AdmissionPorts) {
  const { glusterd, actions, link, log } = ports;
  const lists = memberLists({
    load: localStore(ports.local).load,
    poolPeers: readPoolPeers,
    addresses: ports.addresses,
    now: monotonicMs,
  });
  const bars = barWatch(ports, lists.membership);
  const firewall = keepRules(applyNftRules, monotonicMs);
  let isStarted = false;
  let isUpdating = false;
  let lastError = '';
  let loggedClosed = '';
  let recordedTexts: readonly string[] = [];

  const hasHeartbeats = (node: Ip): boolean =>
    (link.seen().nodes[node]?.seenMs ?? Number.POSITIVE_INFINITY) <= heartbeatTimeoutMs;

  const checkNode = async (node: Ip): Promise<KeyCheck> => {
    // The operator's own certificates may follow rules that this check does not know.
    if ((await glusterd.tls()) !== 'on')
      return hasHeartbeats(node) ? 'proved' : checkKey(node, null);
    const [cert, key] = [await readTlsFile('pem'), await readTlsFile('key')];
    return checkKey(node, { cert, key, ca: await readTlsFile('ca') });
  };

  const absentWatch = absentNodes({
    hasHeartbeats,
    checkKey: checkNode,
    // That node's client must learn of the bars first, or it would heal between this brick and a barred one.
    beforeOpening: async (node) => {
      if (bars.barred().nodes.length === 0) return;
      const knownBars = await within(everyMs, bars.update()).catch(() => null);
      if (knownBars !== null) await bars.sendBars(node, knownBars);
    },
    monotonicMs,
  });

  const currentFaults = (): readonly Fault[] => {
    const { nodes, hasFormerBrick } = bars.barred();
    const self = bars.position()?.self ?? null;
    // A server that joins or leaves may be changing its keys.
    const strangers = absentWatch
      .strangers()
      .filter((node) => bars.position()?.nodes.includes(node));
    return [
      ...strangers.map(strangerFault),
      ...nodes.map(barredFault),
      ...(hasFormerBrick && self !== null ? [formerBrickFault(self)] : []),
    ];
  };

  const applyRules = async (): Promise<void> => {
    const closedAddresses = absentWatch.closed();
    if (closedAddresses.join() !== loggedClosed)
      log(`absent, and closed to GlusterFS: ${closedAddresses.join(', ') || 'no address'}`);
    loggedClosed = closedAddresses.join();
    const faults = currentFaults();
    for (const { code, what } of faults.filter((each) => !recordedTexts.includes(each.what)))
      actions.record(code === 'brick-barred' ? 'brick-bar' : 'address-close', what);
    recordedTexts = faults.map(({ what }) => what);
    // The rules of the former agent may still keep a stranger away.
    if (closedAddresses.length === 0 && !absentWatch.isAllChecked()) return;
    await firewall.set(absentNodeRules(closedAddresses), closedAddresses.length > 0);
  };

  const followAbsent = async (): Promise<void> => {
    const checks = absentWatch.follow(await lists.otherNodes());
    await Promise.all(
      // Apply the rules after each check, and also immediately (`null`), so that a slow check delays no other.
      [...checks, null].map(async (check) => {
        await check;
        await applyRules();
      }),
    );
  };

  const followBars = async (isAsked: (node: Ip) => boolean): Promise<void> => {
    if (isUpdating) return;
    isUpdating = true;
    const knownBars = await bars.update().finally(() => {
      isUpdating = false;
    });
    if (knownBars !== null) await bars.broadcast(knownBars, isAsked);
  };

  const logError = (error: unknown): void => {
    if (messageOf(error) !== lastError)
      log(`absent nodes and bars are not checked: ${messageOf(error)}`);
    lastError = messageOf(error);
  };

  const tick = (isAsked: (node: Ip) => boolean) =>
    Promise.all([followBars(isAsked).catch(logError), followAbsent().catch(logError)]);

  return {
    /** Call it before the volume is mounted. No heartbeat has arrived by then, so it asks all nodes. */
    start: async (): Promise<void> => {
      bars.hold();
      await within(
        firstRoundMs,
        tick(() => true),
      );
      isStarted = true;
    },
    startTimer: () => every(everyMs, () => isStarted && tick(hasHeartbeats)),
    close: async (): Promise<void> => {
      isStarted = false;
      await bars.release();
    },
    routes: bars.routes,
    isBarred: bars.isBarred,
    faults: (): readonly Fault[] => {
      const failure = bars.failure() ?? firewall.failure();
      return [...currentFaults(), ...(failure === null ? [] : [firewallFault(failure)])];
    },
  };
}
