/**
 * Spares the bricks the agent's reads of files that have not changed.
 *
 * Invariant: an answer is repeated only if the volume itself gave it, and its directory has had no
 * change since shortly before. Whenever that is not known, the volume is asked.
 */
import { minuteMs, onVolume, type VolumeFiles } from '@krillmanager/core';

/** The kernel and GlusterFS's client each show a replaced file for up to a second. */
const settleMs = 3000;
/** The cache's limit, for a write into an existing file, which changes no directory. Our programs make none. */
const maxAgeMs = 2 * minuteMs;

const parentOf = (path: string): string => path.split('/').slice(0, -1).join('/');

/** @param changedAt the monotonic time of a directory's last change; null if it is not known */
export function cachedReads<Files extends VolumeFiles>(
  files: Files,
  changedAt: (directory: string) => number | null,
  monotonicMs: () => number,
) {
  const answers = new Map<string, { readonly value: unknown; readonly askedAtMs: number }>();
  const forget = (): void => answers.clear();

  const ask = async <T>(key: string, directory: string, read: () => Promise<T>): Promise<T> => {
    const [cached, changedAtMs, askedAtMs] = [
      answers.get(key),
      changedAt(directory),
      monotonicMs(),
    ];
    const isCurrent =
      cached !== undefined &&
      changedAtMs !== null &&
      cached.askedAtMs - changedAtMs >= settleMs &&
      askedAtMs - cached.askedAtMs < maxAgeMs;
    if (isCurrent) return cached.value as T;
    for (const [each, { askedAtMs: atMs }] of answers)
      if (askedAtMs - atMs >= maxAgeMs) answers.delete(each);
    const value = await forgetAfterFailure(read());
    answers.set(key, { value, askedAtMs });
    return value;
  };
  const forgetAfterFailure = <T>(call: Promise<T>): Promise<T> =>
    call.catch((error: unknown) => {
      forget();
      throw error;
    });

  const cachedFiles: Files = {
    ...files,
    read: (path) =>
      // Each observation reads this file, so a volume that fails is noticed at once.
      path === onVolume.cluster
        ? forgetAfterFailure(files.read(path))
        : ask(`read ${path}`, parentOf(path), () => files.read(path)),
    list: (path) => ask(`list ${path}`, path, () => files.list(path)),
    // The caller may read its own change before the brick's event has arrived.
    write: (path, ...rest) =>
      files.write(path, ...rest).finally(() => {
        for (const key of [`read ${path}`, `list ${parentOf(path)}`]) answers.delete(key);
      }),
    directory: (...args) => files.directory(...args).finally(forget),
    rename: (...args) => files.rename(...args).finally(forget),
    remove: (...args) => files.remove(...args).finally(forget),
  };
  return { files: cachedFiles, forget };
}
