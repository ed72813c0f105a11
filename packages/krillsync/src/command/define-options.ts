import type { Command as TypedCommand } from '@commander-js/extra-typings';
import { Command, InvalidArgumentError } from 'commander';
import { timerMaxSeconds } from '../limits.ts';
import type { TextOutput } from './log.ts';

/** The options as given on the command line. Undefined options have no default here. */
export type Flags = ReturnType<ReturnType<typeof addCopyOptions>['opts']> &
  ReturnType<ReturnType<typeof addRunOptions>['opts']>;

export interface Screen {
  readonly stdout: TextOutput;
  readonly stderr: TextOutput;
  readonly version?: string;
}

export function defineOptions({ stdout, stderr, version }: Screen) {
  // The casts only add the types of the options. The object stays the same.
  const untyped: unknown = new Command('krillsync');
  const command = (untyped as TypedCommand<[], Flags>)
    .description('Keeps local copies of an RPKI repository, for an HTTPS server and for rsyncd.')
    .usage('[verify | accept] [options] <notification-uri>')
    .argument('[notification-uri...]', 'public https URI of the notification file')
    .addHelpText('after', examples)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void stdout.write(text),
      writeErr: (text) => void stderr.write(text),
      // Commander also throws the errors, and we report them like all others.
      outputError() {},
    });
  // In two chains, because the type of a single one is too deep for the compiler.
  addCopyOptions(untyped as TypedCommand);
  addRunOptions(untyped as TypedCommand);
  return version === undefined ? command : command.version(version, '-V, --version');
}

/** What is copied, and how. The names and defaults of the first three groups are those of krill-sync 0.3.1. */
const addCopyOptions = (command: TypedCommand) =>
  command
    .optionsGroup('Source:')
    .option(
      '--source-uri-base <base>',
      'read the RRDP files from this directory, or from this https URI, which must end in a slash (default: where the notification URI points)',
      nonEmpty,
    )
    .option(
      '--origin <uri>',
      'instead of --source-uri-base: poll all addresses of this https URI, and take the newest version; may be repeated',
      appendNonEmpty,
    )
    .option(
      '--origin-name <name>',
      'host name to send to the origins, instead of their own',
      nonEmpty,
    )
    .option(
      '--peer <address>',
      'in a cluster: fetch --source-uri-base from the node with this address; may be repeated',
      appendNonEmpty,
    )
    .option('--insecure', 'do not verify TLS certificates, for the source and for --tal')
    .option(
      '--ca-file <file>',
      'also trust the TLS CAs in this PEM file, for the source and for --tal',
      nonEmpty,
    )
    .optionsGroup('Output:')
    .option(
      '-s, --state-dir <dir>',
      'directory for the state, the lock and health.json',
      nonEmpty,
      '/var/lib/krill-sync',
    )
    .option(
      '--rrdp-dir <dir>',
      'RRDP files for the HTTPS server (default: STATE-DIR/rrdp)',
      nonEmpty,
    )
    .option(
      '--rsync-dir <dir>',
      'trees for rsyncd, which serves current/ (default: STATE-DIR/rsync)',
      nonEmpty,
    )
    .option('--rsync-disable', 'write no rsync trees')
    .option('--rsync-include-host', 'put host and module into the paths below current/')
    .option(
      '--rsync-skip-bad',
      'leave objects with unusable file names out of the rsync tree, and publish the rest',
    )
    .option('--list-modules', "with --dry-run or --watch: report the snapshot's rsync modules")
    .option(
      '--rsync-interval <s>',
      'update rsync at most once in s seconds (default: 0, with --watch 30)',
      wholeNumber(0),
    )
    .option(
      '--rrdp-notify-delay <s>',
      'wait this long before the notification is published',
      wholeNumber(0, timerMaxSeconds),
      0,
    )
    .option(
      '--barrier-dir <dir>',
      'with --watch: publish an update only when all nodes that share this directory have it',
      nonEmpty,
    )
    .option(
      '--barrier-name <name>',
      'name of this server in --barrier-dir (default: host name and a random part)',
    )
    .option(
      '--barrier-deadline <s>',
      'wait at most this long for the other nodes (default: 5)',
      wholeNumber(0, timerMaxSeconds),
    )
    .option(
      '--barrier-peers <file>',
      'file that lists the other live nodes, which another program updates every second; saves writes to --barrier-dir',
      nonEmpty,
    )
    .option('--rrdp-max-deltas <n>', 'offer the newest n deltas only', wholeNumber(1))
    .option('--gzip', 'put compressed copies beside snapshots and deltas, for NGINX (gzip_static)')
    .option(
      '--cleanup-after <s>',
      'seconds to keep files that are no longer published',
      wholeNumber(0),
      3600,
    )
    .option(
      '--max-trees <n>',
      'keep at most n rsync trees, but each for at least 10 minutes',
      wholeNumber(2),
    )
    .option(
      '--min-free <percent>',
      'if less than this percentage of the disk is free, remove old files early, but keep each for at least 10 minutes; 0 turns that off',
      wholeNumber(0, 99),
      5,
    )
    .optionsGroup('Checks:')
    .option(
      '--tal <file...>',
      'validate each update with rpki-client and these trust anchors',
      appendNonEmpty,
    )
    .option(
      '--tal-reject-invalid',
      'refuse an update if --tal or --pre-validate finds a fault (default: warn)',
    )
    .option('--offline-validation', 'with --tal: fetch no trust anchor certificates')
    .option(
      '--pre-validate <script>',
      'run this script before publishing, with the new files in STATE-DIR/pre-validate-staging; warn if it fails; may be repeated',
      appendNonEmpty,
    )
    .option(
      '--max-removal <percent>',
      'hold an update that removes more than this percentage of the payloads (VRPs, ASPAs, router keys and CA certificates), or a whole CA',
      wholeNumber(1),
    )
    .option(
      '--max-removal-least <n>',
      'with --max-removal: never hold an update that removes fewer than n payloads (default: 1)',
      wholeNumber(1),
    )
    .option(
      '--hold-emptied',
      'with --max-removal: also hold an update in which a CA keeps none of its VRPs',
    )
    .option(
      '--hold-margin <seconds>',
      'with --max-removal: end a hold this long before the first served manifest expires (default: never)',
      wholeNumber(0),
    )
    .option(
      '--hold-pass-renewals',
      "with --hold-margin: if a CA's manifest expires soon, publish only that CA, and keep holding the others",
    )
    .option(
      '--hold-grace <seconds>',
      'with --hold-pass-renewals: publish only urgent renewals in the first seconds of a hold, to leave time for --accept (default: 0)',
      wholeNumber(0),
    )
    .option(
      '--hold-peer <address>',
      'in a cluster: if nothing is served, begin with the content and the hold of the node with this address; may be repeated',
      appendNonEmpty,
    )
    .option(
      '--hold-peer-uri <base>',
      "with --hold-peer: https URI of the nodes' RRDP files, which must end in a slash",
      nonEmpty,
    );

const addRunOptions = (command: TypedCommand) =>
  command
    .optionsGroup('Checks:')
    .option('--dry-run', 'print what an update would do, and do nothing')
    .option('--verify', 'check all served files against their hashes')
    .option('--repair', 'with --verify: repair what is damaged')
    .optionsGroup('Running:')
    .option(
      '--watch',
      'keep running, and update whenever the source changes; SIGHUP checks everything again, and SIGTERM ends it',
    )
    .option(
      '--poll-hints <dir>',
      'poll the source directory and the barrier rarely, while another program counts their changes in this directory',
    )
    .option(
      '--source-copy <dir>',
      'read snapshots and deltas from this copy of the source directory, if it has them',
    )
    .option(
      '--poll-without-listing',
      'do not list the source directory at each poll (listing refreshes the cache of a network file system)',
    )
    .option(
      '--poll-interval <s>',
      'seconds between polls (default: 0.5 for a directory; 30 for https, or 1 with --barrier-dir)',
      wholeNumber(1, timerMaxSeconds),
    )
    .option('--metrics <address>', 'with --watch: Prometheus metrics at HOST:PORT')
    .option(
      '--health <dir>',
      'exit 0 if krillsync --watch with this state directory is healthy',
      nonEmpty,
    )
    .option(
      '--accept <dir>',
      'accept the update that --max-removal holds in this state directory',
      nonEmpty,
    )
    .option('--json', 'print one JSON object: the result; with --watch, one for each update')
    .option('-v, --verbose', 'print more; may be repeated', count, 0)
    .option('-q, --quiet', 'print less', count, 0);

const examples = `
Examples:
  # every minute from cron, from a publication server that is not public itself
  krillsync https://rrdp.example.net/rrdp/notification.xml \\
      --source-uri-base https://hidden.example.net/rrdp/ --max-removal 20
  # beside the publication server, as a daemon
  krillsync https://rrdp.example.net/rrdp/notification.xml \\
      --source-uri-base /var/lib/krill/data/repo/rrdp/ --watch --metrics 127.0.0.1:9657 \\
      --max-removal 20
  # check all files that are served, and repair them
  krillsync https://rrdp.example.net/rrdp/notification.xml --verify --repair

"krillsync verify URI" is the same as --verify. "krillsync accept" is the same as --accept
with the directory of -s.

krillsync reads https_proxy and no_proxy for sources over https, and NOTIFY_SOCKET from systemd.

The exit code is 0 if the update is done or there is nothing new, and 1 otherwise.
`;

const count = (_: string, previous: number): number => previous + 1;

/** An empty value usually comes from an unset variable, and would mean the current directory. */
function nonEmpty(text: string): string {
  if (text === '') throw new InvalidArgumentError('it must not be empty');
  return text;
}

const appendNonEmpty = (text: string, previous: readonly string[] = []): readonly string[] => [
  ...previous,
  nonEmpty(text),
];

const wholeNumber =
  (min: number, max = 999_999_999) =>
  (text: string) => {
    const value = Number(text);
    if (/^\d{1,9}$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`a whole number from ${min} to ${max} is needed`);
  };

export interface KrillsyncIo extends Screen {
  /** Ends --watch. If undefined, SIGTERM and SIGINT end it. */
  readonly stop?: AbortSignal;
}
