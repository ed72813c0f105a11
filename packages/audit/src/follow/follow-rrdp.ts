import { isDeepStrictEqual } from 'node:util';
import { printable, type RepositoryVersion } from '@krillmanager/core';
import { isPlainUri } from '../published-files.ts';
import { makeDirectory, type Shell } from '../shell.ts';
import { anchorPath, openRelay, type WebServer } from './open-relay.ts';
import { absentManifest, makeAnchor } from './throw-away-certificates.ts';

export interface Followed {
  readonly notification: string;
  /** The beginning of the objects' URIs. */
  readonly rsync: string;
  readonly server: WebServer;
  /** What the server has on its disk. */
  readonly served: () => Promise<RepositoryVersion | null>;
  /** It has rpki-client, and reaches loopback. Its directory keeps the cache between runs. */
  readonly shell: Shell;
}

export interface Following {
  /** Why rpki-client does not have what is served, or null. */
  readonly problem: string | null;
  /** Why it needed the snapshot after it had tried deltas. Null: they fitted. Absent: it tried none. */
  readonly deltaProblem?: string | null;
  /** The URIs of some objects that it has. */
  readonly objects: readonly string[];
}

/**
 * Without rsync, a failure of RRDP cannot hide behind it. If rpki-client cannot store a file, it does
 * nothing for 15 minutes, so it is stopped then.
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

/**
 * Lets rpki-client update its cache over RRDP, as a validator in the world would (ADR 32).
 * @throws Error if it comes to no verdict, such as on a full disk
 */
export async function followRrdp(followed: Followed): Promise<Following> {
  const { notification, rsync, server, served, shell } = followed;
  const anchor = await makeAnchor(notification, rsync);
  using relay = await openRelay(new URL(notification), server, anchor.der);
  const tal = `${new URL(anchorPath, notification)}\n\n${anchor.key.toString('base64')}\n`;
  makeDirectory(shell);
  const before = await served();
  const output = await shell.run(script(relay.uri, relay.certificate), tal);
  const isSteady = isDeepStrictEqual(before, await served());

  const log = linesOf('rpki-client:', output);
  const end = log.findIndex((line) => line.startsWith(`${notification}: load`));
  const local = log.find((line) => localFailure.test(line));
  const [, path, why] =
    /^rpki-client: (?:open|write|mkpath) \.rrdp\/\w+\/(\S+): (.*)/m.exec(output) ?? [];
  if (local === undefined && path !== undefined)
    return { problem: shown(`rpki-client refuses it: ${why}: rsync://${path}`), objects: [] };
  if (end < 0 || local !== undefined) {
    // It takes the snapshot next time. Until then, the space is free.
    await shell.run('rm -rf cache || true', '');
    throw new Error(`rpki-client fails: ${shown(local ?? (causesIn(log) || output))}`);
  }
  const fallback = log.findIndex((line) => line.includes('delta sync failed'));
  const explain = (lines: readonly string[], failure?: string): string =>
    shown(failure ? `NGINX: ${failure}` : `rpki-client refuses it: ${causesIn(lines)}`);
  if (log[end]?.includes(' failed')) {
    const failure = fallback < 0 ? relay.failures[0] : relay.failures.at(-1);
    return { problem: explain(log.slice(fallback + 1, end), failure), objects: [] };
  }
  const triedDeltas = log.some((line) => /: downloading \d+ deltas/.test(line));
  return {
    problem: isSteady && before !== null ? describeLag(output, before) : null,
    ...(triedDeltas && {
      deltaProblem: fallback < 0 ? null : explain(log.slice(0, fallback), relay.failures[0]),
    }),
    objects: linesOf('object', output).filter((uri) => uri.startsWith(rsync) && isPlainUri(uri)),
  };
}

const localFailure =
  /: (No space left on device|Disk quota exceeded|Read-only file system|Input\/output error|Permission denied|Cannot allocate memory)$|terminated signal/;

const progress =
  /: (pulling from|loaded from network|downloading |load from network failed)|^all files parsed/;

const shown = (text: string): string => printable(text).slice(0, 300);

const linesOf = (word: string, output: string): readonly string[] =>
  output
    .split('\n')
    .filter((line) => line.startsWith(`${word} `))
    .map((line) => line.slice(word.length + 1));

/** Its own words, without the name of its cache. */
const causesIn = (log: readonly string[]): string =>
  log
    .filter((line) => !progress.test(line) && !line.includes(absentManifest))
    .map((line) => line.replaceAll(/\.rrdp\/\w+(: |\/)/g, ''))
    .join('; ');

/** It takes itself for up to date after a stale answer, or if the serial has gone back a little. */
function describeLag(output: string, served: RepositoryVersion): string | null {
  const [, session, serial] = /^state .*?([\da-f-]{36}) (\d+)/im.exec(output) ?? [];
  if (session === undefined) throw new Error('rpki-client has not recorded its serial');
  const isSameSession = session.toLowerCase() === served.session.toLowerCase();
  if (isSameSession && Number(serial) === served.serial) return null;
  return `rpki-client stays at serial ${serial}${isSameSession ? '' : ' of another session'}, while this node has serial ${served.serial}`;
}
