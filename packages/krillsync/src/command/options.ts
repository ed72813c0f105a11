import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { typedWord } from '@krillmanager/core/decode-text';
import type { RemovalRule } from '@krillmanager/rrdp/changes/hold-rule';
import {
  type NotificationUri,
  parseNotificationUri,
  withoutCredentials,
} from '@krillmanager/rrdp/uri';
import { CommanderError } from 'commander';
import { isMarkerName } from '../barrier/marker-directory.ts';
import { KrillsyncError, messageOf } from '../krillsync-error.ts';
import { barrierTimeoutSeconds } from '../limits.ts';
import { hintNames } from '../poll-hints.ts';
import { defineOptions, type Flags, type Screen } from './define-options.ts';
import type { SourceChoice } from './separate-directories.ts';
import { overlapOf } from './separate-directories.ts';

export interface BarrierChoice {
  readonly dir: string;
  /** Undefined: a name is created. */
  readonly name: string | undefined;
  readonly timeoutSeconds: number;
  readonly peersFile?: string;
  readonly hintFile?: string;
}

/** The checked options, and what follows from several of them. */
export interface Options extends Flags {
  readonly notification: NotificationUri;
  readonly source: SourceChoice;
  readonly rrdpDir: string;
  readonly rsyncDir: string;
  readonly rsyncInterval: number;
  /** Undefined if there are no other nodes. */
  readonly barrier: BarrierChoice | undefined;
  readonly tals: readonly string[];
  readonly removalRule: RemovalRule | undefined;
  readonly metricsAt: { readonly host: string; readonly port: number } | undefined;
  readonly verbosity: number;
}

export type Invocation =
  | { readonly do: 'once' | 'watch' | 'dry run' | 'verify' | 'repair'; readonly options: Options }
  | { readonly do: 'health' | 'accept'; readonly stateDir: string; readonly json: boolean }
  /** The help or version was printed, and there is nothing else to do. */
  | { readonly do: 'exit' };

/** @throws KrillsyncError if the command line is invalid. */
export function parseOptions(argv: readonly string[], screen: Screen): Invocation {
  const command = defineOptions(screen);
  try {
    command.parse(argv.map(normaliseOption), { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { do: 'exit' };
    throw usage(error.message.replace(/^error: /, '').replaceAll('\n', ' '), error);
  }
  const flags = command.opts();
  const { json = false } = flags;
  if (flags.health !== undefined) return { do: 'health', stateDir: flags.health, json };
  if (flags.accept !== undefined) return { do: 'accept', stateDir: flags.accept, json };
  const args = [...command.args, ...(flags.tal ?? []).filter(isHttps)];
  const [word, ...others] = args;
  if (word === 'accept' && others.length === 0) {
    return { do: 'accept', stateDir: resolve(flags.stateDir), json };
  }
  // A subcommand comes before the URI, and cannot be mistaken for one.
  const [uri, ...extraArgs] = word === 'verify' ? others : args;
  if (uri === undefined) throw usage('the URI of the notification file is missing');
  if (extraArgs.length > 0) throw usage(`too many arguments: ${extraArgs.join(' ')}`);
  const task = taskOf(word === 'verify' ? { ...flags, verify: true } : flags);
  return { do: task, options: deriveOptions(uri, flags) };
}

/** `--tal` takes several files, so commander takes a URI after it for another file. */
const isHttps = (word: string): boolean => /^https:\/\//i.test(word);

/** krill-sync also accepts underscores in option names, and `-s=DIR`. */
const normaliseOption = (word: string): string =>
  typedWord(word)
    .replace(/^--[a-z_-]+/, (name) => name.replaceAll('_', '-'))
    .replace(/^-s=/, '--state-dir=');

const usage = (message: string, cause?: unknown): KrillsyncError =>
  new KrillsyncError('usage', `${message}; see krillsync --help`, { cause });

function taskOf(flags: Flags): 'once' | 'watch' | 'dry run' | 'verify' | 'repair' {
  const { watch, dryRun, verify, repair, metrics } = flags;
  if ([watch, dryRun, verify].filter(Boolean).length > 1) {
    throw usage('only one of --watch, --dry-run and --verify can be given');
  }
  if (repair && !verify) throw usage('--repair needs --verify');
  if (metrics !== undefined && !watch) throw usage('--metrics needs --watch');
  if (flags.listModules && !watch && !dryRun) {
    throw usage('--list-modules needs --dry-run or --watch');
  }
  if (watch) return 'watch';
  if (dryRun) return 'dry run';
  if (repair) return 'repair';
  return verify ? 'verify' : 'once';
}

function deriveOptions(uri: string, flags: Flags): Options {
  const stateDir = resolve(flags.stateDir);
  const notification = notificationOf(uri);
  const options = {
    ...flags,
    notification,
    source: sourceChoiceOf(notification, flags),
    stateDir,
    rrdpDir: resolve(flags.rrdpDir ?? join(stateDir, 'rrdp')),
    rsyncDir: resolve(flags.rsyncDir ?? join(stateDir, 'rsync')),
  };
  checkPeers(flags, options.source);
  checkHoldPeers(flags);
  const overlap = overlapOf(options);
  if (overlap !== undefined) throw usage(overlap);
  return {
    ...options,
    rsyncInterval: flags.rsyncInterval ?? (flags.watch ? 30 : 0),
    barrier: barrierChoiceOf(flags),
    tals: talsOf(flags),
    removalRule: removalRuleOf(flags),
    metricsAt: flags.metrics === undefined ? undefined : addressOf(flags.metrics),
    verbosity: Number(flags.verbose) - Number(flags.quiet),
  };
}

function checkPeers(flags: Flags, source: SourceChoice): void {
  if (flags.peer === undefined) return;
  requireAddresses('--peer', flags.peer);
  if (!flags.watch || flags.caFile === undefined || source.kind !== 'https') {
    throw usage('--peer needs --watch, --ca-file and one https source');
  }
  if (flags.barrierDir || flags.maxRemoval || flags.rrdpNotifyDelay || flags.insecure) {
    throw usage('--peer excludes --barrier-dir, --max-removal, --rrdp-notify-delay and --insecure');
  }
}

function checkHoldPeers(flags: Flags): void {
  const { holdPeer, holdPeerUri, maxRemoval, watch, caFile } = flags;
  if (holdPeer === undefined) {
    if (holdPeerUri !== undefined) throw usage('--hold-peer-uri needs --hold-peer');
    return;
  }
  requireAddresses('--hold-peer', holdPeer);
  if (!holdPeerUri || !maxRemoval || !watch || !caFile) {
    throw usage('--hold-peer needs --hold-peer-uri, --max-removal, --watch and --ca-file');
  }
  if (!/^https:\/\/[^@?#]+\/$/.test(holdPeerUri) || !URL.canParse(holdPeerUri)) {
    throw usage(
      `--hold-peer-uri ${withoutCredentials(holdPeerUri)} is not an https URI without a user that ends in a slash`,
    );
  }
}

function requireAddresses(option: string, words: readonly string[]): void {
  const badAddress = words.find((word) => isIP(word) === 0);
  if (badAddress !== undefined) throw usage(`${option} takes an IP address, not ${badAddress}`);
}

function barrierChoiceOf(flags: Flags): BarrierChoice | undefined {
  const { barrierDir, barrierName, barrierDeadline, barrierPeers, rrdpNotifyDelay, watch } = flags;
  if (barrierDir === undefined) {
    if (barrierPeers !== undefined) throw usage('--barrier-peers needs --barrier-dir');
    if (barrierName === undefined && barrierDeadline === undefined) return undefined;
    throw usage('--barrier-name and --barrier-deadline need --barrier-dir');
  }
  if (!watch) throw usage('--barrier-dir needs --watch');
  if (rrdpNotifyDelay > 0) throw usage('--barrier-dir and --rrdp-notify-delay exclude each other');
  if (barrierName !== undefined && !isMarkerName(barrierName)) {
    throw usage('--barrier-name takes letters, digits, ".", "_" and "-", up to 100');
  }
  return {
    dir: resolve(barrierDir),
    name: barrierName,
    timeoutSeconds: barrierDeadline ?? barrierTimeoutSeconds,
    ...(barrierPeers !== undefined && { peersFile: resolve(barrierPeers) }),
    ...(flags.pollHints !== undefined && { hintFile: resolve(flags.pollHints, hintNames.barrier) }),
  };
}

function removalRuleOf(flags: Flags): RemovalRule | undefined {
  const { maxRemoval, maxRemovalLeast, holdMargin, holdPassRenewals, holdGrace } = flags;
  if (holdGrace !== undefined && !holdPassRenewals)
    throw usage('--hold-grace needs --hold-pass-renewals');
  if (holdPassRenewals && holdMargin === undefined) {
    throw usage('--hold-pass-renewals needs --hold-margin');
  }
  if (maxRemoval === undefined) {
    if (maxRemovalLeast !== undefined) throw usage('--max-removal-least needs --max-removal');
    if (holdMargin !== undefined) throw usage('--hold-margin needs --max-removal');
    if (flags.holdEmptied) throw usage('--hold-emptied needs --max-removal');
    return undefined;
  }
  if (maxRemoval > 100) throw usage('--max-removal is a percentage');
  return {
    percent: maxRemoval,
    least: maxRemovalLeast ?? 1,
    holdsEmptied: flags.holdEmptied,
    marginSeconds: holdMargin,
    passesRenewals: holdPassRenewals,
    graceSeconds: holdGrace,
  };
}

function talsOf({ tal }: Flags): readonly string[] {
  const files = tal?.filter((word) => !isHttps(word)) ?? [];
  if (tal && files.length === 0) throw usage('--tal needs a file');
  return files.map((file) => resolve(file));
}

function notificationOf(uri: string): NotificationUri {
  if (uri !== withoutCredentials(uri)) {
    throw usage(`the notification URI ${withoutCredentials(uri)} is given with a user or password`);
  }
  if (uri.endsWith('/'))
    throw usage(`${uri} is a directory; name the file: ${uri}notification.xml`);
  try {
    return parseNotificationUri(uri);
  } catch (cause) {
    throw usage(`the notification URI cannot be used: ${messageOf(cause)}`, cause);
  }
}

function sourceChoiceOf(notification: NotificationUri, flags: Flags): SourceChoice {
  const { sourceUriBase: location, origin: origins } = flags;
  if (origins !== undefined) return originsOf(notification, origins, flags);
  if (flags.originName !== undefined) throw usage('--origin-name needs --origin');
  const isUri = location === undefined || /^[a-z][a-z0-9+.-]*:\/\//i.test(location);
  if (!isUri) return { kind: 'directory', dir: resolve(location) };
  const text = location ?? `${notification.origin}/${[...notification.base, ''].join('/')}`;
  const url = URL.parse(text);
  if (url?.protocol !== 'https:' || url.search || url.hash || !url.pathname.endsWith('/')) {
    const safeText = withoutCredentials(text);
    throw usage(`the source ${safeText} is not an https URI that ends in a slash, nor a directory`);
  }
  const auth = [url.username, url.password].map(percentDecode).join(':');
  const base = withoutCredentials(url.href);
  return { kind: 'https', base, auth: auth === ':' ? undefined : auth };
}

function originsOf(uri: NotificationUri, uris: readonly string[], flags: Flags): SourceChoice {
  if (flags.sourceUriBase !== undefined) {
    throw usage('--origin and --source-uri-base exclude each other');
  }
  const origins = uris.map((sourceUriBase) => {
    const { origin: _, originName: __, ...others } = flags;
    const source = sourceChoiceOf(uri, { ...others, sourceUriBase });
    if (source.kind === 'https' && source.auth === undefined) return source.base;
    throw usage(
      `--origin takes an https URI without a user, not ${withoutCredentials(sourceUriBase)}`,
    );
  });
  return { kind: 'origins', origins };
}

function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function addressOf(text: string): { host: string; port: number } {
  const [, ipv6Host, plainHost, port = ''] =
    /^(?:\[([0-9a-f:.]+)\]|([^:[\]]*)):(\d{1,5})$/i.exec(text) ?? [];
  const host = ipv6Host ?? plainHost;
  if (host === undefined || Number(port) > 65_535) throw usage(`${text} is not HOST:PORT`);
  return { host: host || '127.0.0.1', port: Number(port) };
}
