import { createReadStream, statSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import {
  awaitsReview,
  type ClusterSettings,
  type ContainerSpec,
  describeFault,
  heldFault,
  krillPortOf,
  limits,
  mebibyte,
  membersOnly,
  onChange,
  onVolume,
  openDirectory,
  paths,
  type Release,
  readable,
  UserError,
  usageError,
  waitForKrillSeconds,
  writable,
} from '@krillmanager/core';
import { localStore, readHeldUpdate, readSmallFile } from '@krillmanager/host';
import { changesKrill, recordKrillc } from '../events/record-command.ts';
import { tickerUntilOutput } from '../render/ticker.ts';
import type { Context } from '../run/context.ts';
import { requireRole } from '../run/require-role.ts';
import { checkServerVariable } from '../run/server-variable.ts';
import { ownStatus } from '../status/cluster-status.ts';
import { asksForUser, configUser } from './hash-password.ts';
import { krillNode, openKrillProxy } from './krill-proxy.ts';
import { explainRequest, whyNotEnrolled } from './publisher-request.ts';

/**
 * Runs krillc in a temporary container. krillc connects to our socket, which adds the
 * administrator's token and finds Krill's node. So the token is in no argument and no environment.
 */
export async function krillcCommand(context: Context, ...argv: readonly string[]): Promise<number> {
  if (asksForUser(argv)) return configUser(context, argv);
  const { machine, log } = context;
  requireRole(machine, membersOnly, 'krillc');
  machine.requireRoot('krillmanager krillc');
  refuseShownCalls(argv);
  const release = await machine.release();
  const { settings } = await localStore(machine.local).load();
  if (settings === null) throw notMember();
  checkServerVariable(context, settings, changesKrill(argv));
  const [token, tlsCa] = await Promise.all([
    machine.files.read(onVolume.krillToken),
    machine.local.read(`${paths.serving}/tls/authority.pem`),
  ]);
  if (tlsCa === null) throw notMember();
  if (token === null) {
    throw new UserError("the token of Krill's administrator is missing on the volume", {
      hint: 'run "krillmanager init": it makes another one',
    });
  }
  await machine.local.directory(paths.run, openDirectory);
  await recordKrillc(context, argv);
  const search = {
    ...machine,
    stopped: settings.stopped === true,
    waitSeconds: waitForKrillSeconds(settings),
  };
  const logOnce = onChange(log);
  const ticker = tickerUntilOutput(machine.stderr);
  const onWait = async () => {
    await ticker.end();
    logOnce('Waiting for Krill: it answers on no node at the moment');
  };
  const proxy = await openKrillProxy({
    socket: `${paths.run}/krillc-${process.pid}.sock`,
    find: () => krillNode(settings.nodes, search, onWait),
    onWait,
    port: krillPortOf(settings),
    token: token.trim(),
    author: await machine.login(),
    tlsCa,
    whyRefused: (path, body) => whyNotEnrolled(path, body, argv),
  });
  const copyDir = `${paths.run}/krillc-${process.pid}`;
  try {
    const directory = process.cwd();
    const words = await copyDescriptors(argv, copyDir);
    const files = namedFiles(words, directory);
    const spec = krillcSpec(release, proxy.socket, words, { directory, files });
    const code = await machine.containers.runOnce(spec, {
      stdin: process.stdin.isTTY ? null : process.stdin,
      stdout: ticker.passTo(machine.stdout),
      stderr: ticker.passTo(machine.stderr),
    });
    await ticker.end();
    if (code === killedCode) log(killedMessage);
    const [file, ...otherFiles] = files;
    const isRequestRefused = code !== 0 && argv.join(' ').includes('publishers add');
    if (isRequestRefused && file && otherFiles.length === 0) {
      const explanation = await readSmallFile(file).then(explainRequest, () => null);
      if (explanation !== null) log(`! The request ${explanation}`);
    }
    await warnOfHold(context, settings);
    return code;
  } finally {
    await ticker.end();
    proxy.close();
    await rm(copyDir, { recursive: true, force: true });
  }
}

const memoryMiB = 256;
/** 128 + SIGKILL. Docker has removed the container by then, so it cannot be asked for the cause. */
const killedCode = 137;
const killedMessage = `✗ krillc was killed, most likely because Krill's answer does not fit into its ${memoryMiB} MiB
  for the ROAs of a large CA, use "krillmanager roas export"`;

/** Krill answers "Ok" to a change that relying parties do not get. */
async function warnOfHold({ machine, log }: Context, settings: ClusterSettings): Promise<void> {
  const localHold = await readHeldUpdate();
  if (localHold === null) return;
  const status = await ownStatus(machine.agents).catch(() => null);
  const held = status?.held ?? localHold;
  if (awaitsReview(held, settings, machine.clock.now())) return;
  const fault = heldFault(held, 'this node');
  log(`! Publication is held, and all changes wait: ${describeFault(fault)}`);
}

/** Copies each /dev/fd/N of a shell's `<(…)` to a file, which the container can read. @returns the new arguments */
export async function copyDescriptors(argv: readonly string[], copyDir: string): Promise<string[]> {
  const words: string[] = [];
  for (const word of argv) {
    const [, option = '', path] =
      /^(-\w|--?[\w-]+=)?(\/(?:dev|proc\/self)\/fd\/[1-9]\d*)$/.exec(word) ?? [];
    const copy = join(copyDir, String(words.length));
    words.push(path === undefined ? word : `${option}${copy}`);
    if (path === undefined) continue;
    await mkdir(copyDir, { recursive: true, mode: 0o700 });
    await writeFile(copy, createReadStream(path));
  }
  return words;
}

/** Krill 0.16.1 promises with `--api` that it only shows a call. But it makes the call. */
function refuseShownCalls(argv: readonly string[]): void {
  if (!argv.includes('--api')) return;
  throw usageError(
    '--api does not work: krillc would make the call instead of showing it',
    'nothing was done; omit --api to make the call',
  );
}

const notMember = (): UserError =>
  new UserError('this server is not a member of a cluster with Krill', {
    hint: 'run "krillmanager init" first, or see "krillmanager status"',
  });

/** The variables that krillc's help names. Its server and its token are the cluster's. */
const passedVariables = ({ KRILL_CLI_MY_CA, KRILL_CLI_FORMAT }: NodeJS.ProcessEnv) => ({
  ...(KRILL_CLI_MY_CA !== undefined && { KRILL_CLI_MY_CA }),
  ...(KRILL_CLI_FORMAT !== undefined && { KRILL_CLI_FORMAT }),
});

/**
 * The operator's files keep their paths in the container. They are mounted one by one, because
 * their directory could hide krillc or a file that it needs. The operator is root, so krillc can
 * read all that root can read. It has no other capability.
 */
export const krillcSpec = (
  release: Release,
  socket: string,
  argv: readonly string[],
  { directory, files }: { readonly directory: string; readonly files: readonly string[] },
  environment: NodeJS.ProcessEnv = process.env,
): ContainerSpec => ({
  name: `krillc-${process.pid}`,
  image: release.images.krill,
  argv: ['krillc', ...argv],
  directory,
  env: { ...passedVariables(environment), KRILL_CLI_SERVER: `unix://${socket}` },
  user: '0:0',
  capabilities: [],
  mounts: [writable(socket, socket), ...files.map((file) => readable(file))],
  memoryBytes: memoryMiB * mebibyte,
  pids: limits.krillPids,
  nofile: 1024,
  stopSignal: 'SIGTERM',
  stopGraceSeconds: 2,
  health: null,
});

/** The existing files that a command line names. krillc's container has no others. */
export function namedFiles(argv: readonly string[], directory: string): readonly string[] {
  const candidates = argv.flatMap(pathsIn).map((path) => resolve(directory, path));
  return [...new Set(candidates)].filter(isFile).toSorted();
}

/** `--request=FILE` and `-rFILE` name a file as `--request FILE` does. */
const pathsIn = (word: string): readonly string[] => [
  word,
  ...(/^--?[\w-]+=(.*)$/s.exec(word)?.slice(1) ?? []),
  ...(/^-\w(.+)$/s.exec(word)?.slice(1) ?? []),
];

/** The container has a standard input of its own, which gets ours. */
const isFile = (path: string): boolean =>
  !/^\/(?:dev\/stdin|dev\/fd\/0|proc\/self\/fd\/0)$/.test(path) &&
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;
