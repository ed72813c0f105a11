import { readFile, stat, writeFile } from 'node:fs/promises';
import {
  type HostNames,
  hostName,
  type Ip,
  isIp,
  parseIp,
  paths,
  UserError,
} from '@krillmanager/core';
import { writeAtomically } from './host-files.ts';
import { errorCode } from './read-text.ts';

const begin = '# krillmanager: begin (written by krillmanager; edit outside of this block)';
const end = '# krillmanager: end';
const block = /^# krillmanager: begin.*\n(?:.*\n)*?# krillmanager: end.*(?:\n|$)/gm;

/** The product's block in /etc/hosts. The agent checks it often, because cloud-init rewrites it. */
export function hostNames(path: string = paths.hosts): HostNames {
  return {
    named: async () => namedIn(await readFile(path, 'utf8')),
    assign: async (ips) => {
      const before = await readFile(path, 'utf8');
      const after = assignIn(before, ips);
      if (after !== before) await replace(path, after);
    },
  };
}

/** The addresses that have their km- host name in any line of the file. */
export function namedIn(text: string): readonly Ip[] {
  const words = text.split('\n').map((line) => line.replace(/#.*/, '').trim().split(/\s+/));
  const ours = words.flatMap(([address = '', ...names]) => {
    if (!isIp(address)) return [];
    const ip = parseIp(address);
    return names.includes(hostName(ip)) ? [ip] : [];
  });
  return [...new Set(ours)];
}

/**
 * The text with exactly these addresses in the product's block. All other bytes stay unchanged. The
 * block comes first: GlusterFS names a peer by the first line that has its address.
 */
export function assignIn(text: string, ips: readonly Ip[]): string {
  const others = text.replaceAll(block, '');
  if (ips.length === 0) return others;
  const lines = [...new Set(ips)].toSorted().map((ip) => `${ip} ${hostName(ip)}`);
  return `${[begin, ...lines, end].join('\n')}\n${others}`;
}

async function replace(path: string, text: string): Promise<void> {
  const { mode, uid, gid } = await stat(path);
  try {
    await writeAtomically(path, text, { mode: mode & 0o7777, uid, gid });
  } catch (error) {
    if (errorCode(error) === 'EPERM') {
      throw new UserError(`${path} cannot be changed, because it is immutable or append-only`, {
        hint: `run "chattr -ia ${path}", then the same command again`,
        cause: error,
      });
    }
    // In a container, the file may be a mount of its own. Such a file cannot be replaced by rename.
    if (errorCode(error) !== 'EBUSY') throw error;
    await writeFile(path, text, { flush: true });
  }
}
