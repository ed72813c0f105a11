import { runProgram } from '@krillmanager/testkit/run-program';
import type { OwnCluster } from './own-cluster.ts';

const timeoutMs = 120_000;

/** Copies the content of all hosts' disks, on the same disks. The hosts are off afterwards. */
export async function keepDisks(cluster: OwnCluster): Promise<void> {
  // A host that is switched off loses what was only in its memory.
  for (const host of cluster.hosts) await cluster.lab.sh(host, 'sync -f /etc /srv');
  await switchOff(cluster);
  await onDisks(cluster, 'mkdir "$disk/kept"; cp -a "$disk/upper" "$disk/own" "$disk/kept/"');
}

/** Restores the copied content of every disk and starts the hosts. */
export async function restoreDisks(cluster: OwnCluster): Promise<void> {
  await switchOff(cluster);
  // The volume's mount point is immutable. Unchanged files are not written again.
  await onDisks(
    cluster,
    `chattr -f -i "$disk/own/var/lib/krillmanager/volume" || true
    for part in upper own; do rsync -aHAX --delete "$disk/kept/$part/" "$disk/$part/"; done`,
  );
  await cluster.lab.up(cluster.hosts.length);
}

async function switchOff({ lab }: OwnCluster): Promise<void> {
  const { hosts } = await lab.status();
  for (const { name, state } of hosts) if (state !== 'off') await lab.kill(name);
}

async function onDisks({ hosts, place }: OwnCluster, script: string): Promise<void> {
  const mounted = `set -eu; disk=$(mktemp -d); mount -o loop,noinit_itable "$1" "$disk"
    trap 'umount "$disk"; rmdir "$disk"' EXIT
    ${script}`;
  await Promise.all(
    hosts.map(async (host) => {
      const argv = ['-c', mounted, 'disk', `${place.dir}/${host}/disk.img`];
      const { code, stderr } = await runProgram('bash', argv, { env: process.env, timeoutMs });
      if (code !== 0) throw new Error(`disk of ${host}: ${stderr}`);
    }),
  );
}
