import { mebibyte } from '../base/units.ts';
import { finding, type UserError } from '../base/user-error.ts';
import { spaceNeedsOf } from '../config/path-table.ts';
import type { DiskFacts, PathProblem } from './node-facts.ts';

const remedies: Readonly<Record<PathProblem['kind'], (path: string) => string>> = {
  permissions: () => 'the agent repairs that, unless "krillmanager status" says why it cannot',
  'no-link': (path) =>
    `replace the link by a directory, and mount its target there: "mount --bind TARGET ${path}", also in /etc/fstab`,
  execute: (path) =>
    `mount that file system without noexec, also in /etc/fstab: "findmnt --target ${path}" shows it`,
  write: (path) =>
    `before a server joins or leaves, make it writable: run "chattr -i ${path}" if it is immutable`,
};

/** @param server its address, or "this server" */
export const adviseOnPath = (server: string, { path, kind, what }: PathProblem) => ({
  what: `${path} on ${server} ${what}`,
  // A later release may know more kinds.
  todo: remedies[kind]?.(path) ?? 'see "krillmanager status" there',
});

export const lackOfUpgradeSpace = (server: string, disks: readonly DiskFacts[]): UserError[] =>
  disks.flatMap(({ path, freeBytes }) => {
    const minMiB = spaceNeedsOf(path).upgrade;
    if (freeBytes >= minMiB * mebibyte) return [];
    return finding(`${server} has only ${Math.floor(freeBytes / mebibyte)} MiB free for ${path}`, {
      hint: `free at least ${minMiB} MiB on that file system`,
    });
  });
