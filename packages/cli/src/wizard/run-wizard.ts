import { readdir, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import {
  type Configuration,
  decodeText,
  durationText,
  type Ip,
  isIp,
  messageOf,
  parseConfiguration,
  parseIp,
  paths,
  readKrillState,
  timeText,
  usageError,
} from '@krillmanager/core';
import { orWhenMissing, readGivenFile, readJoinSecret } from '@krillmanager/host';
import { describeOthers } from '@krillmanager/restore/describe-others';
import { readPair } from '@krillmanager/tls/certificates/read-pair';
import { isTerminal } from '../ask.ts';
import { readAppliedText } from '../configuration/applied-text.ts';
import { differenceFrom } from '../configuration/draft.ts';
import { withStandIns } from '../configuration/given-files.ts';
import { presentSettings } from '../configuration/present-settings.ts';
import { isPublicName } from '../configuration/read-configuration.ts';
import { applyDraft } from '../init/apply-draft.ts';
import { ownClusterAddress } from '../init/parse-options.ts';
import { fitTerminal } from '../render/fit-terminal.ts';
import { restoreData } from '../restore/restore-data.ts';
import { type Context, contextOf } from '../run/context.ts';
import type { CommandMachine } from '../run/machine.ts';
import { type Answers, fileOf, filesOf, firstAnswers } from './answers.ts';
import { askPages } from './ask-pages.ts';
import type { Surroundings } from './pages/surroundings.ts';
import { pagesFor } from './pages.ts';
import { type BackupOrigin, readOrigin } from './read-origin.ts';

/**
 * Whether `init` has to ask, because nothing says what to do: no option, no variable, no file and
 * no cluster. Without a terminal it never asks.
 */
export async function needsWizard({ machine, options }: Context): Promise<boolean> {
  const isTold = Object.keys(options).length > 0 || ownVariables(machine).length > 0;
  if (isTold || !isTerminal()) return false;
  const text = await machine
    .readFile(paths.configuration)
    .catch((error) => error.code !== 'ENOENT');
  return text === false && (await presentSettings(machine)).settings === null;
}

const ownVariables = ({ environment }: CommandMachine): readonly string[] =>
  Object.keys(environment).filter((name) => name.startsWith('KRILLMANAGER_'));

const welcome = `
This sets up Krill, your own RPKI certificate authority, and its repository.
It can also take the data of a backup, or of a Krill that you have.

Enter takes the answer in brackets. Esc goes back. Ctrl-C stops, and nothing is changed.
`;

/** Asks for all that a configuration needs, shows file and plan, and applies them. */
export async function runWizard({ machine, options, say }: Context): Promise<number> {
  if (!isTerminal()) {
    throw usageError('--wizard needs a terminal', `write ${paths.configuration} instead`);
  }
  const { wizard: _, config: file = paths.configuration, ...others } = options;
  const { settings } = await presentSettings(machine);
  const before = (await textIn(file)) ?? (settings && (await readAppliedText(settings, machine)));
  const present = before === null ? null : parse(file, before);
  const secretFile = options.joinSecretFile ?? paths.joinSecret;
  const hasSecret = options.joinSecretFile !== undefined || (await textIn(secretFile)) !== null;
  const joinSecret = hasSecret ? await readJoinSecret(secretFile) : machine.randomToken();
  const pages = pagesFor({ ...(await look(machine, settings?.nodes ?? [])), joinSecret });
  const nodes = (settings?.nodes ?? []).filter((ip) => !machine.addresses().includes(ip));
  say(fitTerminal(welcome));
  let answers = firstAnswers(present, nodes);
  for (let first = 0; ; first = -1) {
    answers = await askPages(pages, answers, first);
    const text = fileOf(answers, present, before);
    say(`\n${await shown(file, text)}`);
    const slaveIps = answers.isAlone ? 'none' : answers.others.join();
    const { backup } = answers;
    if (backup !== null) say(fitTerminal(restoreFollows(backup, machine.clock.now())));
    const files = filesOf(answers);
    const context = contextOf(machine, { ...others, slaveIps });
    const code = await applyDraft(
      context,
      { name: file, text },
      { file, awaitsData: backup !== null, files, ...(!answers.isAlone && { joinSecret }) },
    );
    if (code === null) continue;
    if (backup !== null) await bringData(context, backup);
    if (!options.dryRun)
      say(`\nThe same without questions:\n  ${repeating(file, secretFile, answers)}`);
    for (const name of ownVariables(machine))
      say(`! ${name} is not saved: set it for each "init".`);
    return code;
  }
}

const restoreFollows = ({ file, madeAtMs, others }: BackupOrigin, nowMs: number): string =>
  [
    `After the steps of the plan, Krill gets the data of ${file}. It is from ${timeText(madeAtMs)}, ${durationText(nowMs - madeAtMs)} ago.`,
    ...describeOthers(others, []).map((line) => `! ${line}`),
    '',
  ].join('\n');

/** The cluster is stopped until then, so that clients never see it without its data. */
async function bringData(
  { machine, options, say }: Context,
  { file }: BackupOrigin,
): Promise<void> {
  if (options.dryRun) return;
  say(`\nThe cluster is ready for the data. If this stops, run "krillmanager restore ${file}".`);
  await restoreData(contextOf(machine, { yes: true }), file);
}

/** The new file, or how it differs from the present one. */
async function shown(file: string, text: string): Promise<string> {
  const present = await textIn(file);
  if (present === null) return `${file}:\n\n${text}`;
  return present === text ? `${file} stays as it is.` : differenceFrom(file, text);
}

const repeating = (
  file: string,
  secretFile: string,
  { isAlone, others, backup }: Answers,
): string =>
  [
    'krillmanager',
    ...(isAlone ? [] : [`--slave-ips=${others.join()}`, `--join-secret-file=${secretFile}`]),
    ...(file === paths.configuration ? [] : [`--config=${file}`]),
    'init',
    ...(backup === null ? [] : [`&& krillmanager restore ${backup.file}`]),
  ].join(' ');

const textIn = (file: string): Promise<string | null> =>
  readFile(file).then(decodeText, () => null);

const parse = (name: string, text: string): Configuration =>
  parseConfiguration({ file: { name, text } });

const maxListed = 5;

async function newestBackups(): Promise<readonly string[]> {
  const names = await orWhenMissing([], readdir(paths.backups));
  const archives = names.filter((name) => /^backup-.*\.tgz$/.test(name)).toSorted();
  return archives
    .slice(-maxListed)
    .map((name) => join(paths.backups, name))
    .toReversed();
}

async function look(
  machine: CommandMachine,
  members: readonly Ip[],
): Promise<Omit<Surroundings, 'joinSecret'>> {
  const addresses = machine.addresses();
  const { agents, network } = machine;
  const name = await network.hostName().catch(() => '');
  const [from = ''] = machine.environment['SSH_CLIENT']?.split(' ') ?? [];
  return {
    operator: isIp(from) ? parseIp(from) : null,
    addresses,
    serviceAddresses: network.serviceAddresses(),
    members,
    hostName: isPublicName(name) ? name : null,
    isInitialised: (await readKrillState(machine).catch(() => 'absent')) !== 'absent',
    backups: await newestBackups(),
    readBackup: (file) =>
      machine.withWorkDirectory((work) => readOrigin(resolve(file), work, machine)),
    resolve: network.resolve,
    isReady: async (ip: Ip) => (await agents.recruit(ip)) !== null,
    addressTowards: (ip) => ownClusterAddress(undefined, ip, addresses, network),
    certificateFault: async (answers) => {
      const { tls, domains } = answers;
      if (tls.mode !== 'own') return null;
      const names = [...new Set(Object.values(domains))];
      const read = withStandIns(filesOf(answers), readGivenFile);
      return readPair(tls, names, '', read).then(() => null, messageOf);
    },
  };
}
