import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rsyncOptions, rsyncSeconds, sanitiseText } from '@krillmanager/audit/follow/ask-server';
import { bracketed, messageOf, parseIp } from '@krillmanager/core';
import { CommandTimeoutError, MissingProgramError, runCommand } from '@krillmanager/host';
import type { Manifest } from '@krillmanager/rrdp/client-reader';
import { type ManifestTimes, manifestTimes } from '@krillmanager/rrdp/objects/manifest-times';
import { type AddressResult, unknownResult } from './address-result.ts';

interface RsyncServer {
  /** Empty for rsync's default port. */
  readonly port: string;
  /** A manifest from RRDP, which is fetched and compared. Without one, only the list of modules is requested. */
  readonly sample: Manifest | null;
}

/** Never rejects: what fails is a problem of the address. */
export async function askOverRsync(
  address: string,
  { port, sample }: RsyncServer,
  stop: AbortSignal,
): Promise<AddressResult> {
  const server = `rsync://${bracketed(parseIp(address))}${port === '' ? '' : `:${port}`}`;
  const result = { ...unknownResult, address, transport: 'rsync' } as const;
  const startedAt = performance.now();
  await using directory = await mkdtempDisposable(join(tmpdir(), 'krillmanager-probe-'));
  try {
    const file = join(directory.path, 'object');
    const path = sample === null ? '/' : new URL(sample.uri).pathname;
    const rsyncArguments = [`${server}${path}`, ...(sample === null ? [] : [file])];
    await runCommand(['rsync', ...rsyncOptions, '--', ...rsyncArguments], {
      signal: stop,
      timeoutMs: 2 * rsyncSeconds * 1000,
      // RSYNC_PROXY, RSYNC_CONNECT_PROG or ~/.popt would lead it elsewhere than to this address.
      isolated: true,
      environment: { PATH: process.env['PATH'] ?? '' },
    });
    const total = Math.round(performance.now() - startedAt);
    const problem = sample && compare(manifestTimes(await readFile(file)), sample);
    return { ...result, ms: { total }, problems: problem === null ? [] : [problem] };
  } catch (error) {
    return { ...result, ...explain(error) };
  }
}

function compare(times: ManifestTimes | undefined, { uri, thisUpdate }: Manifest): string | null {
  if (times === undefined) return `${sanitiseText(uri)} is no manifest there`;
  if (times.thisUpdate >= thisUpdate) return null;
  return `it is behind: ${sanitiseText(uri)} is of ${iso(times.thisUpdate)}, and over RRDP of ${iso(thisUpdate)}`;
}

const iso = (time: number): string => new Date(time * 1000).toISOString();

const noRoute = /Network is unreachable|Cannot assign requested address|not supported by protocol/;

function explain(error: unknown): Pick<AddressResult, 'problems' | 'notes'> {
  if (error instanceof MissingProgramError) {
    return { problems: [], notes: ['not asked: the program rsync is not installed here'] };
  }
  if (error instanceof CommandTimeoutError) {
    return { problems: ['no complete answer in time'], notes: [] };
  }
  const [output = ''] = String(Object(error).cause?.stderr ?? '')
    .trim()
    .split('\n');
  const why = sanitiseText(output === '' ? messageOf(error) : output);
  return noRoute.test(why)
    ? { problems: [], notes: [`this machine has no route to it: ${why}`] }
    : { problems: [why], notes: [] };
}
