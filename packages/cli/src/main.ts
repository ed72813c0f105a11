import { basename } from 'node:path';
import { withSystemPath } from '@krillmanager/host/system/system-path';
import { endProcess } from '@krillmanager/krillsync/end-process';
import { onClosedOutput, outliveTerminal } from './hang-up.ts';

const output = {
  stdout: (text: string) => void process.stdout.write(text),
  stderr: (text: string) => void process.stderr.write(text),
};

/**
 * One executable with several names. Each name loads only its own modules, because loading all of
 * them takes longer than an update by krillsync. An `import()` must not name a package's index: it would load the whole package.
 */
async function main(name: string, argv: readonly string[]): Promise<number> {
  // `krill-sync` is the name of NLnet Labs' program, for crontab lines that use it.
  if (name === 'krillsync' || name === 'krill-sync') return krillsync(argv);
  if (name === 'open-cluster-ports') return openClusterPorts(argv);
  if (name === 'krillc') return flushAfter(krillc(argv));
  const [first = '', ...rest] = argv;
  const helpedCommand = first === 'help' ? ownCommands.get(rest[0] ?? '') : undefined;
  if (helpedCommand !== undefined) return helpedCommand(['--help']);
  const run = ownPrograms.get(first);
  return run?.(rest) ?? flushAfter(krillmanager(argv));
}

const openMachine = async () => (await import('./run/machine.ts')).openCommandMachine();

async function krillmanager(argv: readonly string[]): Promise<number> {
  if (!isReadOnly) outliveTerminal();
  // With Node's four threads for files, a restore's copy mostly waits. Node reads this before its first file access.
  if (argv.includes('restore')) process.env['UV_THREADPOOL_SIZE'] ??= '32';
  const { runProgram } = await import('./program.ts');
  const release = async (directory?: string) =>
    (await import('@krillmanager/host/release/installed-release')).installedRelease(directory);
  return runProgram(argv, {
    stdout: process.stdout,
    stderr: process.stderr,
    release,
    open: openMachine,
  });
}

async function krillc(argv: readonly string[]): Promise<number> {
  const { krillcCommand } = await import('./krillc/krillc-command.ts');
  const { contextOf } = await import('./run/context.ts');
  return krillcCommand(contextOf(await openMachine(), {}), ...argv);
}

/** Waits until a slow reader, such as a pager, has read all output, which is lost otherwise. */
async function flushAfter(command: Promise<number>): Promise<number> {
  try {
    return await command;
  } finally {
    await (await import('./render/write-text.ts')).allWritten();
  }
}

async function krillsync(argv: readonly string[]): Promise<number> {
  const { runKrillsync } = await import('@krillmanager/krillsync');
  const version = process.env['KRILLMANAGER_VERSION'];
  const { stdout, stderr } = process;
  return runKrillsync(argv, { stdout, stderr, ...(version === undefined ? {} : { version }) });
}

async function openClusterPorts(argv: readonly string[]): Promise<number> {
  return (await import('./open-cluster-ports.ts')).runOpenClusterPorts(argv, output);
}

/** The program starts this process itself. It accesses the volume, so it may hang. */
async function volumeChild(): Promise<number> {
  return (await import('@krillmanager/storage/volume/run-volume-child')).volumeChildMain();
}

async function krillSupervisor(argv: readonly string[]): Promise<number> {
  return (await import('@krillmanager/supervisor/supervise')).runKrillSupervisor(argv);
}

/** The agent starts this process in a container. */
async function krillTrial(): Promise<number> {
  return (await import('@krillmanager/supervisor/trial/try-krill')).runKrillTrial();
}

/** `restore` and `upgrade` start this process in a container. */
async function krillDryRun(argv: readonly string[]): Promise<number> {
  return (await import('@krillmanager/supervisor/trial/dry-run-krill')).dryRunCommand(argv);
}

/** `upgrade` starts this process of the new release. The previous release relies on its output. */
async function tryKrillOnCopy(): Promise<number> {
  outliveTerminal();
  const { tryNewKrill } = await import('./upgrade/try-new-krill.ts');
  const { contextOf } = await import('./run/context.ts');
  const failure = await tryNewKrill(contextOf(await openMachine(), { json: true }));
  output.stdout(JSON.stringify({ failure }));
  return 0;
}

/** `install` starts this process. It prints nothing unless this release refuses the node's remote. */
async function checkBackupRemote(): Promise<number> {
  output.stdout(await (await import('./upgrade/check-backup-remote.ts')).warnOfCleartextRemote());
  return 0;
}

async function changeRelease(): Promise<number> {
  return (await import('./upgrade/change-release.ts')).runReleaseChange();
}

/** The agent starts this process. The request comes on standard input. */
async function job([name = '']: readonly string[]): Promise<number> {
  const { text } = await import('node:stream/consumers');
  const { runJob } = await import('./jobs.ts');
  output.stdout(await runJob(name, await text(process.stdin), await openMachine()));
  return 0;
}

async function agent(): Promise<number> {
  return (await import('@krillmanager/agent')).agentMain();
}

async function checkBrick(): Promise<number> {
  return (await import('@krillmanager/agent')).checkBrickMain();
}

/** Commands with a name of their own. */
const ownCommands = new Map([
  ['krillsync', krillsync],
  ['open-cluster-ports', openClusterPorts],
]);

/** First arguments that load only their own modules. */
const ownPrograms = new Map([
  ...ownCommands,
  ['volume-child', volumeChild],
  ['krill-supervisor', krillSupervisor],
  ['krill-trial', krillTrial],
  ['krill-rehearsal', krillDryRun],
  ['try-new-krill', tryKrillOnCopy],
  ['check-backup-remote', () => flushAfter(checkBackupRemote())],
  ['change-release', changeRelease],
  ['job', (argv) => flushAfter(job(argv))],
  ['agent', agent],
  ['check-brick', checkBrick],
]);

/** Loads its modules only after a failure. */
async function reportFailure(error: unknown, argv: readonly string[]): Promise<number> {
  const { asksForJson, reportError } = await import('./render/report-error.ts');
  const { stdout, stderr } = process;
  return reportError(error, { stderr, ...(asksForJson(argv) && { json: stdout }) });
}

const readOnlyCommands = [
  'status',
  'explain',
  'probe',
  'logs',
  'events',
  'config',
  'version',
  'help',
  'completion',
  'man-page',
];
/** The first word that is no option or option value. A later one may be a file or a CA that is named like a command. */
const commandName = process.argv
  .slice(2)
  .find(
    (word, at, words) =>
      !word.startsWith('-') && !/^--(config|slave|slave-ips)$/.test(words[at - 1] ?? ''),
  );
const isReadOnly = readOnlyCommands.includes(commandName ?? '');

// If the reader of the output is gone, a read-only command exits. A command that changes something continues.
onClosedOutput(() => {
  if (isReadOnly) process.exit(0);
});

// Set here, because every program that a command starts inherits it, and passes it on.
process.env['PATH'] = withSystemPath(process.env['PATH']);

const argv = process.argv.slice(2);
const exitWithError = async (error: unknown): Promise<never> =>
  endProcess(await reportFailure(error, argv));
// An uncaught exception is reported like any other error, and ends the process.
process.once('uncaughtException', exitWithError);

// If the event loop runs empty without a result, the process must not report success.
process.exitCode = 1;
main(basename(process.argv0), argv).then(endProcess, exitWithError);
