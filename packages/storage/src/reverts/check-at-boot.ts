import type { Units } from '@krillmanager/core';
import { clusterPort, ownAddress, waitAWhile } from '@krillmanager/core';
import { leaveEvent, localStore, monotonicMs } from '@krillmanager/host';
import { openClusterPort } from '@krillmanager/peers/cluster-port/cluster-port';
import { readIdentity } from '@krillmanager/peers/cluster-port/identity';
import type { RevertPorts } from './revert-watch.ts';
import { revertWatch } from './revert-watch.ts';

/** If no other node runs, they may be booting, too. dockerd, and so serving, waits meanwhile. */
const silentMs = 5000;
const addressMs = 20_000;
/** For the newer bricks to set their marks. */
const revertedMs = 60_000;
const everyMs = 250;

/**
 * The work of krillmanager-brick.service. It ends before glusterd starts, so that no client reads a
 * reverted brick. The agent starts later, so this answers on its port meanwhile.
 */
export async function checkBrickAtBoot(
  machine: RevertPorts & { readonly units: Units },
  say: (line: string) => void,
): Promise<void> {
  const { local, clock, units } = machine;
  const [identity, { settings }] = [await readIdentity(local), await localStore(local).recall()];
  const nodes = settings?.nodes ?? [];
  if (identity === null || (await units.isActive('glusterd.service'))) return;
  const findSelf = () => ownAddress(nodes, machine.addresses());
  await waitAWhile(async () => findSelf() !== null, { clock, timeoutMs: addressMs, everyMs });
  const self = findSelf();
  if (self === null) return;
  const { check, routes } = revertWatch(machine, true, (text) => {
    say(text);
    void leaveEvent(local, { atMs: clock.now(), kind: 'action', code: 'brick-overwrite', text });
  });
  const server = await openClusterPort({
    self,
    port: clusterPort,
    identity,
    routes,
    isNode: (ip) => nodes.includes(ip),
    state: () => ({ volume: false, manager: false, majority: false }),
  });
  const beganMs = monotonicMs();
  try {
    for (let found = await check(); found !== null; found = await check()) {
      const { isReverted, silent, running, booting } = found;
      const timeoutMs = isReverted ? revertedMs : silent > 0 && running === 0 ? silentMs : 0;
      // Other booting nodes need an answer, too.
      if (monotonicMs() - beganMs >= timeoutMs)
        return await clock.sleep(booting > 0 ? 4 * everyMs : 0);
      await clock.sleep(everyMs);
    }
  } finally {
    server.close();
  }
}
