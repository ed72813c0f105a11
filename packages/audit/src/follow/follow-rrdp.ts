/**
 * Tests a node's RRDP service with a real relying party (ADR 32). rpki-client keeps its cache
 * between runs, so it follows the repository by deltas, as validators on the Internet do. Its log
 * gives the result.
 *
 * A throw-away trust anchor points rpki-client at this repository only. The relay, a proxy on
 * loopback, sends its requests to this node, whatever DNS says. No object is validated.
 *
 * Invariant: a failure of the probe itself, such as a full disk, is thrown. It is never returned as
 * a problem of the server.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RepositoryVersion } from '@krillmanager/core';
import { isPlainUri } from '../fetch/published-files.ts';
import { makeDirectory, type Shell } from '../shell.ts';
import { sanitiseText } from './ask-server.ts';
import { anchorPath, openRelay, type WebServer } from './open-relay.ts';
import { absentManifest, makeAnchor } from './throw-away-certificates.ts';

export interface RrdpTarget {
  /** The public URI of the RRDP notification file. */
  readonly notification: string;
  /** The beginning of the objects' URIs. */
  readonly rsync: string;
  readonly server: WebServer;
  /** Reads the session and serial that the server has on its disk. Null if they are unknown. */
  readonly served: () => Promise<RepositoryVersion | null>;
  /** It can run rpki-client and reach loopback. Its directory keeps the cache between runs. */
  readonly shell: Shell;
}

export interface RrdpResult {
  /** Why rpki-client did not get the served version, or null. */
  readonly problem: string | null;
  /** Set for the problems that have their own remedy. */
  readonly problemCode?: 'content-refused' | 'other-serial';
  /** Why it fell back from deltas to the snapshot. Null if the deltas worked; absent if it tried none. */
  readonly deltaProblem?: string | null;
  /** The URIs of some objects that it has fetched. */
  readonly objects: readonly string[];
}

type Failure = Pick<RrdpResult, 'problem' | 'problemCode'>;

/**
 * Runs rpki-client with the TAL from stdin. Each line of the output has a prefix:
 * - "rpki-client:" for its log. After 100 lines, only results and storage errors are kept.
 * - "state" for its RRDP state, which includes the session and the serial.
 * - "object" for each of up to 20 URIs that it has fetched.
 *
 * `-e /bin/false` disables rsync, so that a fallback cannot hide a failure of RRDP. If rpki-client
 * cannot store a file, it would hang for 15 minutes, so the loop kills it by the PID in line one.
 */
const script = (proxy: string, certificate: string) => `PATH=$PATH:/usr/sbin
rm -rf cache/ta cache/.ta
mkdir -p cache out && cat >anchor.tal && echo '${certificate}' >relay.pem || exit 0
http_proxy=${proxy} SSL_CERT_FILE=$PWD/relay.pem \\
  sh -c 'echo $$; exec rpki-client -v -c -e /bin/false -t anchor.tal -d cache out 2>&1 >/dev/null' | {
  read -r pid
  while read -r line; do
    printf '%s\\n' "$line"
    case \${line#* } in 'open '* | 'write '* | 'mkpath '*) kill "$pid" 2>/dev/null ;; esac
  done
} | awk 'NR <= 100 || /: (load(ed)? from network|open |write |mkpath )/'
cd cache/.rrdp/* 2>/dev/null || exit 0
[ ! -e .state ] || echo state $(head -3 .state)
find . -mindepth 3 -type f -size +0 2>/dev/null | head -20 | sed 's|^\\./|object rsync://|'`;

export async function followRrdp(target: RrdpTarget): Promise<RrdpResult> {
  const { notification, rsync, server, served, shell } = target;
  const anchor = await makeAnchor(notification, rsync);
  using relay = await openRelay(new URL(notification), server, anchor.der);
  const tal = `${new URL(anchorPath, notification)}\n\n${anchor.key.toString('base64')}\n`;
  makeDirectory(shell);
  const servedVersion = await served();
  const output = await shell.run(script(relay.uri, relay.certificate), tal);
  const isVersionUnchanged = isDeepStrictEqual(servedVersion, await served());

  const log = linesWithPrefix('rpki-client:', output);
  const resultIndex = log.findIndex((line) => line.startsWith(`${notification}: load`));
  const localError = log.find((line) => localErrorPattern.test(line));
  const storageProblem = describeUnstorableObject(output);
  // If the disk is healthy, the object's name is the reason why it cannot be stored.
  if (localError === undefined && storageProblem !== null)
    return { problem: storageProblem, problemCode: 'content-refused', objects: [] };
  if (resultIndex < 0 || localError !== undefined) {
    // This frees the disk space. The next run starts from the snapshot.
    await shell.run('rm -rf cache || true', '');
    throw new Error(
      `rpki-client fails: ${sanitiseText(localError ?? (extractErrors(log) || output))}`,
    );
  }
  if (log[resultIndex]?.includes(' failed')) {
    return { ...explainFailedLoad(log, resultIndex, relay.failures), objects: [] };
  }
  // If the server got a new version during the run, rpki-client may rightly have either one.
  const canCompareSerials = isVersionUnchanged && servedVersion !== null;
  const lag = canCompareSerials ? describeLag(output, servedVersion) : null;
  return {
    problem: lag,
    ...(lag !== null && { problemCode: 'other-serial' }),
    ...(hasTriedDeltas(log) && { deltaProblem: explainFallback(log, relay.failures) }),
    objects: linesWithPrefix('object', output).filter(
      (uri) => uri.startsWith(rsync) && isPlainUri(uri),
    ),
  };
}

const hasTriedDeltas = (log: readonly string[]): boolean =>
  log.some((line) => /: downloading \d+ deltas/.test(line));

/** The log's order is: errors of deltas, the fallback to the snapshot, its errors, the result. */
const findFallbackIndex = (log: readonly string[]): number =>
  log.findIndex((line) => line.includes('delta sync failed'));

/** After a fallback, only the snapshot's errors count. */
function explainFailedLoad(
  log: readonly string[],
  resultIndex: number,
  httpErrors: readonly string[],
): Failure {
  const fallbackIndex = findFallbackIndex(log);
  if (fallbackIndex < 0) return explainFailure(log.slice(0, resultIndex), httpErrors[0]);
  return explainFailure(log.slice(fallbackIndex + 1, resultIndex), httpErrors.at(-1));
}

function explainFallback(log: readonly string[], httpErrors: readonly string[]): string | null {
  const fallbackIndex = findFallbackIndex(log);
  if (fallbackIndex < 0) return null;
  return explainFailure(log.slice(0, fallbackIndex), httpErrors[0]).problem;
}

/** Returns null unless rpki-client has failed to write an object to its cache. */
function describeUnstorableObject(output: string): string | null {
  const [, path, why] =
    /^rpki-client: (?:open|write|mkpath) \.rrdp\/\w+\/(\S+): (.*)/m.exec(output) ?? [];
  if (path === undefined) return null;
  return sanitiseText(`rpki-client refuses it: ${why}: rsync://${path}`);
}

/** An HTTP error that the relay saw says more than rpki-client's log, so it takes precedence. */
const explainFailure = (log: readonly string[], httpError: string | undefined): Failure =>
  httpError
    ? { problem: sanitiseText(`NGINX: ${httpError}`) }
    : {
        problem: sanitiseText(`rpki-client refuses it: ${extractErrors(log)}`),
        problemCode: 'content-refused',
      };

const localErrorPattern =
  /: (No space left on device|Disk quota exceeded|Read-only file system|Input\/output error|Permission denied|Cannot allocate memory)$|terminated signal/;

const progressPattern =
  /: (pulling from|loaded from network|downloading |load from network failed)|^all files parsed/;

const linesWithPrefix = (prefix: string, output: string): readonly string[] =>
  output
    .split('\n')
    .filter((line) => line.startsWith(`${prefix} `))
    .map((line) => line.slice(prefix.length + 1));

/** The log without progress lines, the expected error about the anchor's manifest, and cache paths. */
const extractErrors = (log: readonly string[]): string =>
  log
    .filter((line) => !progressPattern.test(line) && !line.includes(absentManifest))
    .map((line) => line.replaceAll(/\.rrdp\/\w+(: |\/)/g, ''))
    .join('; ');

/** rpki-client reports success after a stale response or a small rollback, so its serial is compared. */
function describeLag(output: string, served: RepositoryVersion): string | null {
  const [, session, serial] = /^state .*?([\da-f-]{36}) (\d+)/im.exec(output) ?? [];
  if (session === undefined) throw new Error('rpki-client has not recorded its serial');
  const isSameSession = session.toLowerCase() === served.session.toLowerCase();
  if (isSameSession && Number(serial) === served.serial) return null;
  return `rpki-client stays at serial ${serial}${isSameSession ? '' : ' of another session'}, while this node has serial ${served.serial}`;
}
