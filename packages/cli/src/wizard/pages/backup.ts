import { basename } from 'node:path';
import { messageOf, UserError } from '@krillmanager/core';
import { originalMustBeOff } from '@krillmanager/restore/describe-others';
import { describeNewServers } from '@krillmanager/restore/server-addresses';
import { describeMissing } from '@krillmanager/restore/server-files';
import { AskAgain, askChoice, askText, log } from '../../ask.ts';
import { fitTerminal } from '../../render/fit-terminal.ts';
import { describeName } from '../../status/check-names.ts';
import { type Answers, firstAnswers, serverCount } from '../answers.ts';
import type { BackupOrigin } from '../read-origin.ts';
import type { Ask, Surroundings } from './surroundings.ts';

const newKrill = 'new';
const otherSource = 'other';

export const backup: Ask = (server) => ({
  when: () => !server.isInitialised,
  ask: async (answers) => {
    const choices = [
      { name: 'a new one', value: newKrill },
      ...server.backups.map((file) => ({ name: `from ${basename(file)}`, value: file })),
      {
        name: 'from another backup, or from a Krill that runs elsewhere',
        value: otherSource,
        description: 'All CAs, keys and ROAs are restored, or migrated.',
      },
    ];
    const file = answers.backup?.file ?? newKrill;
    const preset = choices.some(({ value }) => value === file) ? file : otherSource;
    const chosen = await askChoice('Krill:', choices, preset);
    if (chosen === newKrill) return { ...answers, backup: null };
    const origin =
      chosen === otherSource ? await askOrigin(answers, server) : await read(chosen, server);
    if (origin.isLive) await requireOriginalOff();
    return takeOver(origin, answers, server);
  },
});

async function requireOriginalOff(): Promise<void> {
  const choices = [
    { name: 'no', value: false },
    { name: 'yes, for good', value: true },
  ];
  if (await askChoice('Is the Krill that made this data off?', choices)) return;
  log(fitTerminal(originalMustBeOff, 2));
  throw new AskAgain();
}

async function askOrigin({ backup }: Answers, server: Surroundings): Promise<BackupOrigin> {
  let origin: BackupOrigin | null = null;
  await askText({
    message: "Archive, or Krill's data directory:",
    ...(backup && { default: backup.file }),
    fault: async (text) => {
      if (text === '') return 'type a path on this server, or on a remote of rclone';
      const result = await originOrProblem(text, server);
      if (typeof result === 'string') return result;
      origin = result;
      return null;
    },
  });
  if (origin === null) throw new AskAgain();
  return origin;
}

async function read(file: string, server: Surroundings): Promise<BackupOrigin> {
  const result = await originOrProblem(file, server);
  if (typeof result !== 'string') return result;
  log(fitTerminal(result, 2));
  throw new AskAgain();
}

/** The wizard does not go on while a login or a signer lacks a file. */
async function originOrProblem(
  file: string,
  { readBackup }: Surroundings,
): Promise<BackupOrigin | string> {
  try {
    const origin = await readBackup(file);
    if (origin.missing.length === 0) return origin;
    return [...origin.missing.map(describeMissing), 'nothing was changed; then try again'].join(
      '\n',
    );
  } catch (error) {
    const hint = error instanceof UserError ? error.hint : undefined;
    return hint === undefined ? messageOf(error) : `${messageOf(error)}\n${hint}`;
  }
}

/** Takes the answers from the backup. Its domains are permanent. Without `text`, the data is a plain Krill's. */
async function takeOver(
  backup: BackupOrigin,
  answers: Answers,
  { addresses, serviceAddresses, resolve }: Surroundings,
): Promise<Answers> {
  const { krill, domains, tls, clients } = firstAnswers(backup.configuration, []);
  const nodes = [...addresses, ...serviceAddresses, ...answers.others];
  const { krill: interfaceName, ...repository } = backup.configuration.domains;
  const knownDomains = backup.text === null ? repository : { ...repository, interfaceName };
  if (krill.mode !== 'third-party') {
    for (const name of new Set(Object.values(knownDomains))) {
      log(fitTerminal((await describeName(name, nodes, resolve)).note, 2));
    }
  }
  const changes = describeNewServers(backup.configuration, backup.nodes, {
    count: serverCount(answers),
    addresses: answers.isAlone ? addresses : nodes,
  });
  for (const note of [...backup.notes, ...changes]) log(fitTerminal(note, 2));
  const inheritedAnswers = { ...answers, backup, arbiter: null, krill, domains };
  if (backup.text !== null) return { ...inheritedAnswers, tls, clients };
  const bgp = answers.krill.bgp === false && { bgp: false };
  return { ...inheritedAnswers, krill: { ...withVendorFiles(krill, answers.krill), ...bgp } };
}

/** krill.conf names the library of an HSM, but not what that library needs. */
function withVendorFiles(krill: Answers['krill'], { files, environment }: Answers['krill']) {
  return {
    ...krill,
    ...(files && { files: [...new Set([...files, ...(krill.files ?? [])])] }),
    ...(environment && { environment }),
  };
}
