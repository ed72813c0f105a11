import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { resolveBackup } from '@krillmanager/backup/archive/fetch-backup';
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
  timeText,
  usageError,
} from '@krillmanager/core';
import { orWhenMissing, readGivenFile } from '@krillmanager/host';
import { readKrillState } from '@krillmanager/plan';
import { describeOthers } from '@krillmanager/restore/describe-others';
import { readPair } from '@krillmanager/tls/certificates/read-pair';
import { isTerminal } from '../ask.ts';
import { readAppliedText } from '../configuration/applied-text.ts';
import { currentSettings } from '../configuration/current-settings.ts';
import { differenceFrom } from '../configuration/draft.ts';
import { withDraftFiles } from '../configuration/given-files.ts';
import {
  isPublicName,
  readConfiguration,
  surroundingsOf,
} from '../configuration/read-configuration.ts';
import type { Options } from '../given-options.ts';
import { applyDraft } from '../init/apply-draft.ts';
import {
  ownClusterAddress,
  ownListed,
  parseSlaveIps,
  refuseServiceAddress,
  requireOneFamily,
  requireQuorum,
} from '../init/parse-options.ts';
import { fitTerminal } from '../render/fit-terminal.ts';
import { withTicker } from '../render/ticker.ts';
import { restoreData } from '../restore/restore-data.ts';
import { type Context, contextOf } from '../run/context.ts';
import { askSecretsOf, findUnproven } from '../run/join-secrets.ts';
import type { CommandMachine } from '../run/machine.ts';
import { type Answers, fileOf, filesOf, firstAnswers } from './answers.ts';
import { askPages } from './ask-pages.ts';
import type { Surroundings } from './pages/surroundings.ts';
import { afterServers, pagesFor } from './pages.ts';
import { type BackupOrigin, readOrigin } from './read-origin.ts';

/** The given options that promise a run without questions. */
export const forbiddingQuestions = (options: Options) =>
  (['yes', 'input', 'json'] as const).filter((name) => options[name] !== undefined);

/** Whether `init` may ask, and has no configuration. --private does not count as one: it names no domain. */
export async function needsWizard({ machine, options }: Context): Promise<boolean> {
  if (!isTerminal() || forbiddingQuestions(options).length > 0) return false;
  const current = async () => (await currentSettings(machine)).settings;
  // `init` itself reports a configuration that is wrong, or was named and is missing.
  return readConfiguration(options, {
    ...surroundingsOf(machine),
    hostName: null,
    currentSettings: current,
  }).then(
    (found) => found === null,
    () => false,
  );
}

const ownVariables = ({ environment }: CommandMachine): readonly string[] =>
  Object.keys(environment).filter((name) => name.startsWith('KRILLMANAGER_'));

const welcome = `
This sets up Krill, your own RPKI certificate authority, and its repository.
It can also take the data of a backup, or of a Krill that you have.

Enter takes the answer in brackets. Esc goes back. Ctrl-C stops, and nothing is changed.
`;

/** Asks for all that a configuration needs, shows file and plan, and applies them. */
export async function runWizard(given: Context): Promise<number> {
  const { machine, options, log } = given;
  if (!isTerminal()) {
    throw usageError('--wizard needs a terminal', `write ${paths.configuration} instead`);
  }
  const { wizard: _, config: file = paths.configuration, ...others } = options;
  const { settings } = await currentSettings(machine);
  const formerText =
    (await textIn(file)) ?? (settings && (await readAppliedText(settings, machine)));
  const current = formerText === null ? null : parse(file, formerText);
  const members = settings?.nodes ?? [];
  const server = await observe(given, members);
  const pages = pagesFor(server);
  const slaveList = await parseSlaveOption(options, current, server);
  log(fitTerminal(welcome));
  if (slaveList !== null)
    log(`✔ Servers: this server ${slaveList.length > 0 ? `and ${slaveList.join(', ')}` : 'only'}`);
  let answers = firstAnswers(
    current,
    slaveList ?? members.filter((ip) => !server.addresses.includes(ip)),
  );
  for (let first = slaveList === null ? 0 : afterServers; ; first = -1) {
    answers = await askPages(pages, answers, first);
    const text = fileOf(answers, current, formerText);
    log(`\n${await previewFile(file, text)}`);
    for (const name of ownVariables(machine))
      log(`! ${name} is not saved, and overrides the file: set it for each "init".`);
    const slaveIps = answers.isAlone ? 'none' : answers.others.join();
    const { backup } = answers;
    if (backup !== null) log(fitTerminal(describeRestore(backup, machine.clock.now())));
    const files = filesOf(answers);
    const context = contextOf(machine, { ...others, slaveIps });
    const code = await applyDraft(
      context,
      { name: file, text },
      { file, awaitsData: backup !== null, files },
    );
    if (code === null) continue;
    if (backup !== null) await restoreBackup(context, backup);
    if (options.dryRun) return code;
    log(`\nThe same without questions:\n  ${equivalentCommand(file, context.options, answers)}`);
    for (const line of describeOpenSteps(parse(file, text))) log(line);
    return code;
  }
}

/**
 * The other servers; null without --slave-ips.
 * @throws UserError (usage) for a list that `init` would refuse after the last question
 */
async function parseSlaveOption(
  { slaveIps }: Options,
  current: Configuration | null,
  { addresses, serviceAddresses, addressTowards }: Surroundings,
): Promise<readonly Ip[] | null> {
  if (slaveIps === undefined) return null;
  const slaves = parseSlaveIps(slaveIps, addresses);
  refuseServiceAddress(slaves, serviceAddresses);
  const [first] = slaves;
  if (first === undefined) return slaves;
  const nodes = [await addressTowards(first), ...slaves];
  requireOneFamily(nodes);
  requireQuorum(nodes, current?.storage ?? {});
  return slaves;
}

/** What the wizard does not ask about, and what an operator would otherwise find out in an outage. */
const describeOpenSteps = ({ backup, access }: Configuration): readonly string[] => [
  ...(backup.remote === undefined
    ? [
        '\n! Backups are only on these servers. Copy them off site:',
        `  ${paths.release}/docs/backup-and-restore.md#off-site`,
      ]
    : []),
  ...(access.monitoring.length === 0
    ? [
        '\n! Nobody is paged yet if something fails. Set that up:',
        `  ${paths.release}/docs/monitoring.md#be-paged-without-prometheus`,
      ]
    : []),
];

const describeRestore = ({ file, madeAtMs, others }: BackupOrigin, nowMs: number): string =>
  [
    `After the steps of the plan, Krill gets the data of ${file}. It is from ${timeText(madeAtMs)}, ${durationText(nowMs - madeAtMs)} ago.`,
    ...describeOthers(others, []).map((line) => `! ${line}`),
    '',
  ].join('\n');

/** The new cluster stays stopped until this restore, so that clients never see it without its data. */
async function restoreBackup(
  { machine, options, log }: Context,
  { file }: BackupOrigin,
): Promise<void> {
  if (options.dryRun) return;
  log(`\nThe cluster is ready for the data. If this stops, run "krillmanager restore ${file}".`);
  await withTicker(contextOf(machine, { yes: true }), (context) => restoreData(context, file));
}

/** The new file, or how it differs from the existing one. */
async function previewFile(file: string, text: string): Promise<string> {
  const current = await textIn(file);
  if (current === null) return `${file}:\n\n${text}`;
  return current === text ? `${file} stays as it is.` : differenceFrom(file, text);
}

const equivalentCommand = (
  file: string,
  { advertise, useLetsEncryptStaging }: Options,
  { isAlone, others, backup }: Answers,
): string =>
  [
    'krillmanager',
    ...(isAlone ? [] : [`--slave-ips=${others.join()}`]),
    ...(advertise === undefined ? [] : [`--advertise=${advertise}`]),
    ...(useLetsEncryptStaging ? ['--use-lets-encrypt-staging'] : []),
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

async function observe(context: Context, members: readonly Ip[]): Promise<Surroundings> {
  const { machine, options } = context;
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
      machine.withWorkDirectory((work) => readOrigin(resolveBackup(file), work, machine)),
    resolve: network.resolve,
    isPrivate: options.private === true,
    // A node of another cluster refuses the request. It must not be prepared anew.
    isAnswering: async (ip) => (await agents.plainFacts(ip)) !== null || network.isForeign(ip),
    findUnproven: (ips) => findUnproven(context, ips),
    askJoinSecrets: (ips) => askSecretsOf(context, ips),
    addressTowards: (ip) =>
      ownClusterAddress(
        options.advertise ?? ownListed([members], addresses),
        ip,
        addresses,
        network,
      ),
    certificateFault: async (answers) => {
      const { tls, domains } = answers;
      if (tls.mode !== 'own') return null;
      const names = [...new Set(Object.values(domains))];
      const read = withDraftFiles(filesOf(answers), readGivenFile);
      return readPair(tls, names, '', read).then(() => null, messageOf);
    },
  };
}
