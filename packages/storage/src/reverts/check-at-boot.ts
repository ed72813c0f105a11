import { clusterPort, messageOf, ownAddress, type Units, waitAWhile } from '@krillmanager/core';
import { leaveEvent, localStore, monotonicMs } from '@krillmanager/host';
import { openClusterPort } from '@krillmanager/peers/cluster-port/cluster-port';
import { readIdentity } from '@krillmanager/peers/cluster-port/identity';
import { barWatch } from '../admission/bar-watch.ts';
import { storeKeys } from '../keys/collect-keys.ts';
import type { KeyPorts } from '../keys/key-ports.ts';
import { type RevertPorts, revertWatch } from './revert-watch.ts';

/** If no other node runs, they may be booting, too. dockerd, and so serving, waits meanwhile. */
const silentPeerTimeoutMs = 5000;
const addressTimeoutMs = 20_000;
/** How long to wait for the newer bricks to mark this one for a heal. */
const marksTimeoutMs = 60_000;
const everyMs = 250;

/**
 * The work of krillmanager-brick.service. It finishes before glusterd starts, so that no client reads a
 * brick that was reverted to a snapshot, or barred because its changes were given up. The agent starts later, so
 * this process answers on the agent's port meanwhile.
 */
export async function checkBrickAtBoot(
  machine: RevertPorts & { readonly units: Units; readonly keys: KeyPorts },
  log: (line: string) => void,
): Promise<void> {
  const { local, clock, units } = machine;
  const [identity, { settings }] = [await readIdentity(local), await localStore(local).load()];
  const nodes = settings?.nodes ?? [];
  if (await units.isActive('glusterd.service')) return;
  const bars = barWatch(machine, localStore(local).load);
  const updateBars = () =>
    bars.update().catch((error: unknown) => void log(`bars are not checked: ${messageOf(error)}`));
  // Enforcing the bars needs neither an address nor another node.
  await updateBars();
  if (identity === null) return;
  const findSelf = () => ownAddress(nodes, machine.addresses());
  await waitAWhile(async () => findSelf() !== null, {
    clock,
    timeoutMs: addressTimeoutMs,
    everyMs,
  });
  const self = findSelf();
  if (self === null) return;
  await storeLastKeys(machine.keys).catch((error: unknown) =>
    log(`the brick's last keys are not stored: ${messageOf(error)}`),
  );
  const knownBars = await updateBars();
  const { check, routes } = revertWatch(machine, {
    isBooting: true,
    isBarred: bars.isBarred,
    record: (text) => {
      log(text);
      void leaveEvent(local, { atMs: clock.now(), kind: 'action', code: 'brick-overwrite', text });
    },
  });
  const server = await openClusterPort({
    self,
    port: clusterPort,
    identity,
    routes: { ...routes, ...bars.routes },
    isNode: (ip) => nodes.includes(ip),
    state: () => ({ volume: false, manager: false, majority: false }),
  });
  const beganMs = monotonicMs();
  const exchange = knownBars && bars.broadcast(knownBars, () => true);
  try {
    for (let result = await check(); result !== null; result = await check()) {
      const { isReverted, hasSilentPeer, answers } = result;
      const mayAllBoot = hasSilentPeer && answers.every(({ isBooting }) => isBooting);
      const timeoutMs = isReverted ? marksTimeoutMs : mayAllBoot ? silentPeerTimeoutMs : 0;
      // Other booting nodes need an answer, too.
      if (monotonicMs() - beganMs >= timeoutMs)
        return await clock.sleep(answers.some(({ isBooting }) => isBooting) ? 4 * everyMs : 0);
      await clock.sleep(everyMs);
    }
  } finally {
    await exchange;
    server.close();
  }
}

/** The store may lack a key or have a damaged one, and the heal may take it from this brick. */
async function storeLastKeys(keys: KeyPorts): Promise<void> {
  if (!(await keys.hasDataBrick())) return;
  // dockerd, and so serving, waits for this. Parsing each key would take seconds.
  await storeKeys(await keys.openStore(), keys.brickFiles, await keys.listUnequal());
}
