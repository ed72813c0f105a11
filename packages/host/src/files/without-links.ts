/**
 * Krill and krillsync own directories in which root works, and may put a symbolic link there at any
 * moment. So root uses a view: a second mount of the directory, with the option `nosymfollow`. The
 * kernel follows no link in it, also not for tar, flock or rclone (docs/adr/0040).
 *
 * The view is made in a mount namespace that ends at once. Only a descriptor keeps it, so it is in no
 * mount table, and a crash leaves nothing. Its path is /proc/PID/fd/N/, which `realpath` must not get.
 * The directory's own path is trusted. File systems that are mounted below it are not in the view.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { UserError } from '@krillmanager/core';
import { childSession } from '../programs/child-sessions.ts';
import { within } from '../run.ts';
import { O_PATH } from './confined-files.ts';
import { errorCode } from './read-text.ts';

/** Gives `use` the path of a view. All its work has to end before it returns. */
export async function withoutLinks<T>(
  directory: string,
  use: (view: string) => Promise<T>,
): Promise<T> {
  const descriptor = await openView(directory);
  if (descriptor === null) return use(directory);
  const view = pathOf(descriptor);
  try {
    return await use(view);
  } catch (error) {
    throw explain(error, view, directory);
  } finally {
    closeSync(descriptor);
  }
}

/** The path of a view that lasts until the process exits. For commands and jobs, not for the agent. */
export async function viewWithoutLinks(directory: string): Promise<string> {
  const descriptor = await openView(directory);
  return descriptor === null ? directory : pathOf(descriptor);
}

const CAP_SYS_ADMIN = 21n;

/** Root on a node always may. Tests in a container may not, and get the directory itself. */
export function mayMount(): boolean {
  const [, mask] = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return ((BigInt(`0x${mask}`) >> CAP_SYS_ADMIN) & 1n) === 1n;
}

/** Not /proc/self, because child processes get it. With the slash, programs take it for a directory. */
const pathOf = (descriptor: number): string => `/proc/${process.pid}/fd/${descriptor}/`;

/** Mounts the view of "$1", enters it, prints an empty line when ready, and waits until its input closes. */
const mountView = `stat -L -- "$1" >/dev/null &&
  mount --no-mtab --bind -o nosymfollow,nodev,nosuid,noexec -- "$1" "$1" &&
  cd -- "$1" && echo && read -r _`;

/** The volume stalls for some seconds when a brick dies. */
const timeoutMs = 60_000;

/** Null if the directory is missing, which the caller finds by itself. */
async function openView(directory: string): Promise<number | null> {
  if (!mayMount()) return null;
  const child = spawn('unshare', ['--mount', 'sh', '-c', mountView, 'sh', directory], {
    env: { ...process.env, LC_ALL: 'C' },
    ...childSession(),
  });
  try {
    const ready = once(child.stdout, 'data').then(() => true as const);
    const failure = Promise.all([text(child.stderr), once(child, 'exit')]).then(([why]) => why);
    const outcome = await within(timeoutMs, Promise.race([ready, failure]));
    if (outcome === true) return openSync(`/proc/${child.pid}/cwd`, O_PATH);
    if (outcome?.match(/^stat: .*No such file/m)) return null;
    const reason = outcome?.trim() ?? 'it does not answer';
    throw new UserError(`cannot open ${directory} without symbolic links: ${reason}`, {
      hint: 'see "krillmanager status"; "unshare --mount true" has to work for root and in the agent\'s unit',
    });
  } finally {
    // It exits at the end of its input. One that hangs in the volume is not awaited.
    for (const stream of child.stdio) stream?.destroy();
    child.unref();
  }
}

/** An operator needs the real path. */
function explain(error: unknown, view: string, directory: string): unknown {
  const { message, path = view } = Object(error) as Partial<NodeJS.ErrnoException>;
  const withRealPath = (words: string): string => words.replaceAll(view, `${directory}/`);
  if (message?.includes(view)) Object.assign(Object(error), { message: withRealPath(message) });
  if (errorCode(error) !== 'ELOOP') return error;
  return new UserError(`refused to follow a symbolic link at ${withRealPath(path)}`, {
    hint: `find it with "find ${directory} -type l ! -path '*/.glusterfs/*'". If you did not make it, its owner may be compromised`,
    cause: error,
  });
}
