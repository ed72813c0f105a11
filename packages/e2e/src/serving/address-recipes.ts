// Follows docs/service-address.md in a lab. Only its example addresses are replaced.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import type { Lab, LabHost } from '@krillmanager/testkit/lab';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { blocksOf } from '../harness/manual.ts';

export const place = { dir: '/var/tmp/krillmanager-lab-address', net: '10.49.0', net6: 'fd49::' };
export const anycast = ['10.48.0.80', 'fd48::80'] as const;
export const floating = [`${place.net}.80`, `${place.net6}80`] as const;
export const router = 'h5';
const routerIps = [`${place.net}.5`, `${place.net6}5`] as const;
const page = 'service-address.md';

/** The manual is written for server 1. So this host and that one exchange their numbers. */
function adaptTo(host: LabHost, text: string): string {
  const own = host.slice(1);
  const numbers: Record<string, string> = { [own]: '1', 1: own, 254: '5', fe: '5' };
  return text
    .replaceAll('192.0.2.80', anycast[0])
    .replaceAll('2001:db8:a::80', anycast[1])
    .replaceAll(/10\.0\.0\.(\d+)/g, (_, last) => `${place.net}.${numbers[last] ?? last}`)
    .replaceAll(/2001:db8::(\w+)/g, (_, last) => `${place.net6}${numbers[last] ?? last}`);
}

/** Hosts reach no mirror of Debian, so apt finds the packages in its cache. */
export async function fillAptCaches(lab: Lab, hosts: readonly LabHost[]): Promise<void> {
  const cache = temporaryDirectory();
  chmodSync(cache, 0o755);
  mkdirSync(`${cache}/partial`);
  execFileSync('apt-get', [
    ...['install', '-qq', '--download-only', '--no-install-recommends'],
    ...['-o', `Dir::Cache::archives=${cache}`, '-o', 'Debug::NoLocking=1'],
    ...['bird2', 'keepalived', 'curl'],
  ]);
  const stdin = execFileSync('tar', ['-cC', cache, '.'], { maxBuffer: 2 ** 28 });
  // Some machines empty the usual cache after each installation.
  const script = `mkdir -p /var/cache/debs; tar -xC /var/cache/debs
    echo 'Dir::Cache::archives "/var/cache/debs";' >/etc/apt/apt.conf.d/lab`;
  for (const host of hosts) await lab.sh(host, script, { stdin });
}

export async function followRecipes(lab: Lab, host: LabHost, headings: readonly string[]) {
  const blocks = ['Install the health check', ...headings].flatMap((heading) =>
    blocksOf(page, 'sh', heading),
  );
  await lab.sh(host, `${adaptTo(host, blocks.join(''))}sync -f /etc`, { timeoutMs: 300_000 });
}

/** This machine then reaches the anycast addresses through the router, until the lab is down. */
export async function startRouter(lab: Lab, servers: readonly LabHost[]): Promise<void> {
  const [common = '', sessions = ''] = blocksOf(page, 'bird').join().split('# For each server:');
  const stdin = adaptTo('h1', common) + servers.map((host) => adaptTo(host, sessions)).join('');
  const script = `cat >/root/bird.conf
    systemctl stop docker.socket docker containerd glusterd
    iptables -P FORWARD ACCEPT
    for family in 4 6; do
      ip -$family route flush exact default
      # ECMP by addresses and ports, so that one client reaches all servers.
      sysctl net.ipv$family.conf.all.forwarding=1 net.ipv$family.fib_multipath_hash_policy=3
      sysctl net.ipv$family.fib_multipath_hash_fields=0x37
    done
    # The client is in the servers' subnet, and must not learn a shorter way.
    nft 'add table inet router; add chain inet router out { type filter hook output priority 0; }
      add rule inet router out icmp type redirect drop
      add rule inet router out icmpv6 type nd-redirect drop'
    apt-get install -y bird2
    cp /root/bird.conf /etc/bird/; systemctl restart bird`;
  await lab.sh(router, script, { stdin, timeoutMs: 300_000 });
  lab.guard(...anycast);
  for (const family of [0, 1] as const)
    execFileSync('ip', ['route', 'replace', anycast[family], 'via', routerIps[family]]);
}
