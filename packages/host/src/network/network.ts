import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Ip, parseIp } from '@krillmanager/core';
import { errorCode } from '../files/read-text.ts';
import { sysctl } from '../system/sysctl.ts';

/** False if the kernel was booted with "ipv6.disable=1", which forbids IPv6 sockets. */
export const hasIpv6 = (): boolean => existsSync('/proc/self/net/if_inet6');

const setting = 'net.ipv4.tcp_migrate_req';

/**
 * Lets the kernel pass waiting connections of a closing listener to another one on the same port,
 * instead of resetting them. A container that takes over from another one relies on this.
 * @returns false if the kernel does not support it (before Linux 5.14)
 */
export async function migrateConnections(): Promise<boolean> {
  try {
    if ((await sysctl.read(setting)) === 0) await sysctl.write(setting, 1);
    return true;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return false;
    throw error;
  }
}

const timeoutMs = 2000;

/** This server's resolver answers; empty if it is slow. @throws Error if there is no address */
export const resolveName = (name: string): Promise<readonly string[]> =>
  Promise.race([
    lookup(name, { all: true }).then((found) => found.map(({ address }) => address)),
    sleep(timeoutMs, [], { ref: false }),
  ]);

/** This server's address on its route to another one; undefined if there is no route. */
export async function addressTowards(peer: Ip): Promise<Ip | undefined> {
  // Connecting a UDP socket sends no packet.
  const socket = createSocket(peer.includes(':') ? 'udp6' : 'udp4');
  try {
    socket.connect(9, peer);
    await once(socket, 'connect', { signal: AbortSignal.timeout(1000) });
    return parseIp(socket.address().address);
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}

/** Jumbo frames. Loopback has more. */
const largestMtu = 9216;

/** The MTU of the interface that has this address; 1500 if it is not known. */
export async function mtuOf(own: Ip): Promise<number> {
  const [name] = Object.entries(networkInterfaces())
    .filter(([, addresses]) => addresses?.some(({ address }) => address === own))
    .map(([label]) => label.split(':')[0]);
  const text = await readFile(`/sys/class/net/${name}/mtu`, 'utf8').catch(() => '');
  return Math.min(largestMtu, Number(text) || 1500);
}
