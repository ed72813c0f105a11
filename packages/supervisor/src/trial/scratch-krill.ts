import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterSettings, mebibyte, messageOf } from '@krillmanager/core';
import { unlessAborted } from '@krillmanager/host';
import { type KrillApi, krillApi, overSocket } from '@krillmanager/krill-api';
import type { KrillKeys } from '@krillmanager/krill-data/krill-secrets';
import { stringify } from 'smol-toml';
import { awaitAnswer } from '../initialise.ts';
import { krillKeys } from '../krill/krill-configuration.ts';
import { startKrill } from '../krill/krill-process.ts';

/** The configuration of a Krill that no client can reach, and that logs no messages. */
export function scratchKeys(
  settings: ClusterSettings,
  { data, work }: { readonly data: string; readonly work: string },
  secrets: KrillKeys = {},
): KrillKeys {
  const paths = { data, socket: socketIn(work), pid: join(work, 'pid') };
  const parameters = { paths, adminToken: 'unused', secrets, secondsBetweenSerials: 0 };
  const {
    benchmark: _b,
    rfc8181_log_dir: _p,
    rfc6492_log_dir: _q,
    ...keys
  } = krillKeys(settings, parameters);
  return { ...keys, ip: '127.0.0.1', port: 0, https_mode: 'disable', bgp_riswhois_enabled: false };
}

const socketIn = (work: string): string => join(work, 'sock');

interface Scratch {
  readonly keys: KrillKeys;
  /** An empty directory, the same as for `scratchKeys`. */
  readonly work: string;
  readonly timeoutMs: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly onLine: (line: string) => void;
}

type Outcome<T> =
  | { readonly value: T }
  /** @param exit how Krill has exited by itself; null if it has not */
  | { readonly failure: string; readonly exit: string | null };

/** Starts a Krill, uses it, and kills it. `onLine` has got its whole log when this returns. */
export async function withScratchKrill<T>(
  { keys, work, timeoutMs, ...options }: Scratch,
  use: (api: KrillApi, signal: AbortSignal) => Promise<T>,
): Promise<Outcome<T>> {
  const configuration = join(work, 'krill.conf');
  await writeFile(configuration, stringify(keys), { mode: 0o600 });
  const krill = startKrill(configuration, options);
  const stop = new AbortController();
  void krill.ended.then(() => stop.abort());
  const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(timeoutMs)]);
  const api = krillApi(overSocket(socketIn(work), timeoutMs, 512 * mebibyte));
  try {
    const result = awaitAnswer(api.health, signal).then(() => use(api, signal));
    return { value: await unlessAborted(signal, result) };
  } catch (error) {
    // A call fails a moment before Krill's exit is known.
    const exit = await Promise.race([krill.ended, pause(1000, null)]);
    return { failure: messageOf(error), exit: exit?.how ?? null };
  } finally {
    krill.kill();
    await krill.ended;
    // The last lines may still be in the pipe.
    await pause(200);
  }
}
