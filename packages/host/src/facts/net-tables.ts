import { readFile } from 'node:fs/promises';
import { type Ip, parseIp, type RouteFacts } from '@krillmanager/core';
import { orWhenMissing } from '../files/read-text.ts';

/** Routes to networks in a table such as /proc/net/route (proc(5)), without the default route. */
export function ipv4Routes(table: string): readonly RouteFacts[] {
  return rowsOf(table).flatMap(([device = '', destination = '', , , , , , mask = '']) => {
    const prefixLength = bytesOf(mask).reduce(
      (sum, byte) => sum + byte.toString(2).replaceAll('0', '').length,
      0,
    );
    const network = `${bytesOf(destination).join('.')}/${prefixLength}`;
    return prefixLength === 0 ? [] : [{ network, device }];
  });
}

/** The fields of each row, without the heading. */
const rowsOf = (table: string): readonly string[][] =>
  table
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/));

/** Eight hexadecimal digits in the byte order of an x86 processor, the last byte first. */
const bytesOf = (word: string): readonly number[] =>
  (word.match(/../g) ?? []).map((byte) => Number.parseInt(byte, 16)).toReversed();

export const ownIpv4Routes = async (): Promise<readonly RouteFacts[]> =>
  ipv4Routes(await orWhenMissing('', readFile('/proc/self/net/route', 'utf8')));

/** States of a connection in the kernel's tables (proc(5)). */
const established = '01';
const opening = '02';
const listening = '0A';
const uidColumn = 7;

/** TCP ports with a listening program, from a table such as /proc/net/tcp or tcp6. */
export const listeningPorts = (table: string): readonly number[] =>
  distinct(localPorts(table, listening));

/** TCP ports on which any program of this machine listens. */
export async function allListeningPorts(): Promise<readonly number[]> {
  return distinct((await tables()).flatMap(listeningPorts));
}

/** The user ids of the programs that listen on this port, at any address. */
export async function listenerUids(port: number): Promise<readonly number[]> {
  return (await tables())
    .flatMap(rowsOf)
    .filter(([, local = '', , state]) => state === listening && portIn(local) === port)
    .map((row) => Number(row[uidColumn]));
}

const portIn = (endpoint: string): number =>
  Number.parseInt(endpoint.slice(endpoint.lastIndexOf(':') + 1), 16);

/** The number of clients that are connected to a port of this machine. */
export async function countConnections(port: number): Promise<number> {
  const ports = (await tables()).flatMap((table) => localPorts(table, established));
  return ports.filter((each) => each === port).length;
}

/**
 * The servers that do not acknowledge packets of a connection from or to this port. Their kernel
 * does that, however busy their programs are.
 */
export const unacknowledgedPeers = async (port: number): Promise<readonly Ip[]> =>
  (await tables()).flatMap((table) => unacknowledgedIn(table, port));

export function unacknowledgedIn(table: string, port: number): readonly Ip[] {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return rowsOf(table).flatMap(([, local = '', remote = '', state, , , retransmits = '0']) => {
    const isOurs = local.endsWith(suffix) || remote.endsWith(suffix);
    const waits = state === opening || Number.parseInt(retransmits, 16) > 0;
    return isOurs && waits ? [addressIn(remote)] : [];
  });
}

function addressIn(endpoint: string): Ip {
  const bytes = (endpoint.match(/[\dA-F]{8}/g) ?? []).flatMap(bytesOf);
  if (bytes.length === 4) return parseIp(bytes.join('.'));
  const groups = Buffer.from(bytes).toString('hex').match(/.{4}/g) ?? [];
  return parseIp(groups.join(':'));
}

function tables(): Promise<readonly string[]> {
  const files = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
  // The second file is missing on a machine without IPv6.
  return Promise.all(files.map((file) => orWhenMissing('', readFile(file, 'utf8'))));
}

function localPorts(table: string, wantedState: string): readonly number[] {
  return rowsOf(table)
    .filter(([, , , state]) => state === wantedState)
    .map(([, local = '']) => portIn(local));
}

const distinct = (ports: readonly number[]): readonly number[] =>
  [...new Set(ports)].toSorted((a, b) => a - b);
