import { setTimeout as sleep } from 'node:timers/promises';
import { withBrick } from '../layout.ts';
import type { DrillFault, Roles, Scene } from './faults.ts';

type Strike = (scene: Scene) => Promise<() => Promise<unknown>>;
type Role = keyof Roles;

/** Unlike a short fault, it must really strike: rule 7 would hold without it, too. */
const between =
  (begin: string, end: string): Strike =>
  async ({ cluster: { lab }, hosts: [host] }) => {
    await lab.sh(host, begin);
    return () => lab.sh(host, end);
  };

const stallDisk = between('fsfreeze --freeze /srv', 'fsfreeze --unfreeze /srv');

/** The process may have been replaced meanwhile. */
const stop = (name: string): Strike =>
  between(`pkill -STOP --exact ${name}`, `pkill -CONT --exact ${name} || true`);

const throttleDisk: Strike = async ({ cluster: { lab }, hosts: [host] }) => {
  await lab.throttle(host, 5);
  return () => lab.throttle(host, 0);
};

const starve: Strike = async ({ cluster: { lab }, hosts: [host] }) => {
  await lab.starve(host, 3);
  return () => lab.starve(host, 100);
};

/** The first host drops packets from the second, or from all others. @param which a match of nftables */
const dropOneWay =
  (which: string, senders: 1 | 'all' = 1): Strike =>
  (scene) => {
    const others = scene.hosts.slice(1, senders === 'all' ? undefined : 2);
    const from = others.map((host) => scene.cluster.ip(host));
    const rules = [
      'add table inet drill',
      'add chain inet drill in { type filter hook input priority -300; }',
      // The resets of a shut-out have the other's address, but come over loopback and cross no link.
      `add rule inet drill in iifname != lo ip saddr { ${from} } ${which} drop`,
    ];
    return between(`nft '${rules.join('; ')}'`, 'nft delete table inet drill')(scene);
  };

const drop =
  (which: string): Strike =>
  async (scene) => {
    const [one, other = one] = scene.hosts;
    const ends = await Promise.all([
      dropOneWay(which)(scene),
      dropOneWay(which)({ ...scene, hosts: [other, one] }),
    ]);
    return () => Promise.all(ends.map((end) => end()));
  };

/** It lasts for 6 to 15 s, and is gone for 3 to 10 s. */
const flapping =
  (strike: Strike): Strike =>
  async (scene) => {
    const over = new AbortController();
    const rest = (ms: number) => sleep(ms, true, { signal: over.signal }).catch(() => false);
    const [onMs, offMs] = [scene.random.between(6000, 15_000), scene.random.between(3000, 10_000)];
    const flap = async (): Promise<void> => {
      do {
        const end = await strike(scene);
        await rest(onMs);
        await end();
      } while (await rest(offMs));
    };
    const running = flap();
    // The end of the fault throws it.
    running.catch(() => undefined);
    return () => {
      over.abort();
      return running;
    };
  };

const lasting = (name: string, at: readonly Role[], strike: Strike): DrillFault => ({
  name,
  strike,
  lastsAt: at,
  strikes: at.length,
  needs: 3,
});

/** The node may step aside. Rule 8 judges its requests, in place of rule 3. */
const onNode = (name: string, at: Role, strike: Strike): DrillFault => ({
  ...lasting(name, [at], strike),
  endsServing: true,
  sparesHost: true,
});

const onBrick = (name: string, at: Role, strike: Strike): DrillFault => ({
  ...lasting(name, [at], strike),
  targets: withBrick,
  sparesHost: true,
});

/** One node or one link is degraded, and not dead. */
export const lastingFaults: readonly DrillFault[] = [
  onNode('disk-stalls', 'other', stallDisk),
  onNode('disk-stalls-at-krill', 'krill', stallDisk),
  onNode('disk-stalls-at-leader', 'leader', stallDisk),
  onNode('disk-slow', 'other', throttleDisk),
  onNode('disk-flaps', 'other', flapping(stallDisk)),
  lasting('krill-stuck', ['krill'], stop('krill')),
  onBrick('brick-stuck', 'other', stop('glusterfsd')),
  onBrick('brick-flaps', 'krill', flapping(stop('glusterfsd'))),
  onNode('node-starved', 'other', starve),
  onNode('node-flaps', 'other', flapping(dropOneWay('', 'all'))),
  lasting('link-krill-other', ['krill', 'other'], drop('')),
  lasting('link-krill-leader', ['krill', 'leader'], drop('')),
  lasting('link-one-way', ['other', 'krill'], dropOneWay('')),
  lasting('link-slow', ['krill', 'other'], drop('numgen random mod 100 < 20')),
  lasting('link-flaps', ['krill', 'other'], flapping(drop(''))),
  lasting('large-packets-lost', ['krill', 'other'], drop('meta length gt 1400')),
];
