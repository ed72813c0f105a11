/*
 * When a terminal closes, its whole foreground process group gets SIGHUP. A child cannot inherit that a
 * signal is ignored, because Node resets all signals in it. So it needs a session of its own.
 */
import type { ChildProcess } from 'node:child_process';

let detached = false;
const children = new Set<ChildProcess>();

/** The terminal's signals reach no child that starts from now on. */
export function detachChildren(): void {
  detached = true;
}

/** Options for `spawn`. */
export const childSession = () => ({ detached });

/** For a child that may run long: {@link interruptChildren} reaches it. */
export function trackChild(child: ChildProcess): void {
  if (!detached) return;
  children.add(child);
  child.once('close', () => children.delete(child));
}

/** Passes Ctrl-C on, as the terminal would. */
export function interruptChildren(): void {
  for (const child of children) child.kill('SIGINT');
}
