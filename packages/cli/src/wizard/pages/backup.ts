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

const anew = 'new';
const other = 'other';

const start: Ask = (around) => ({
  when: () => !around.isInitialised,
  ask: async (answers) => {
    const choices = [
      { name: 'a new one', value: anew },
      ...around.backups.map((file) => ({ name: `from ${basename(file)}`, value: file })),
      {
        name: 'from another backup, or from a Krill that runs elsewhere',
        value: other,
        description: 'All CAs, keys and ROAs are restored, or migrated.',
      },
    ];
    const file = answers.backup?.file ?? anew;
    const usual = choices.some(({ value }) => value === file) ? file : other;
    const chosen = await askChoice('Krill:', choices, usual);
    if (chosen === anew) return { ...answers, backup: null };
    const origin = chosen === other ? await askOrigin(answers, around) : await read(chosen, around);
    if (origin.isLive) await requireOriginalOff();
    return takeOver(origin, answers, around);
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

async function askOrigin({ backup }: Answers, around: Surroundings): Promise<BackupOrigin> {
  let origin: BackupOrigin | null = null;
  await askText({
    message: "Archive, or Krill's data directory:",
    ...(backup && { default: backup.file }),
    fault: async (text) => {
      if (text === '') return 'type a path on this server, or on a remote of rclone';
      const found = await originOrFault(text, around);
      if (typeof found === 'string') return found;
      origin = found;
      return null;
    },
  });
  if (origin === null) throw new AskAgain();
  return origin;
}

async function read(file: string, around: Surroundings): Promise<BackupOrigin> {
  const found = await originOrFault(file, around);
  if (typeof found !== 'string') return found;
  log(fitTerminal(found, 2));
  throw new AskAgain();
}

/** The wizard does not go on while a login or a signer lacks a file. */
async function originOrFault(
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

/** The answers of the former cluster. Its names are permanent, so this only says where they lead. */
async function takeOver(
  backup: BackupOrigin,
  answers: Answers,
  { addresses, serviceAddresses, resolve }: Surroundings,
): Promise<Answers> {
  const { krill, domains, tls, clients } = firstAnswers(backup.configuration, []);
  const nodes = [...addresses, ...serviceAddresses, ...answers.others];
  const { krill: interfaceName, ...repository } = backup.configuration.domains;
  const known = backup.text === null ? repository : { ...repository, interfaceName };
  if (krill.mode !== 'third-party') {
    for (const name of new Set(Object.values(known))) {
      log(fitTerminal((await describeName(name, nodes, resolve)).note, 2));
    }
  }
  const changes = describeNewServers(backup.configuration, backup.nodes, {
    count: serverCount(answers),
    addresses: answers.isAlone ? addresses : nodes,
  });
  for (const note of [...backup.notes, ...changes]) log(fitTerminal(note, 2));
  const taken = { ...answers, backup, arbiter: null, krill, domains };
  if (backup.text !== null) return { ...taken, tls, clients };
  const bgp = answers.krill.bgp === false && { bgp: false };
  return { ...taken, krill: { ...withVendorFiles(krill, answers.krill), ...bgp } };
}

/** krill.conf names the library of an HSM, but not what that library needs. */
function withVendorFiles(krill: Answers['krill'], { files, environment }: Answers['krill']) {
  return {
    ...krill,
    ...(files && { files: [...new Set([...files, ...(krill.files ?? [])])] }),
    ...(environment && { environment }),
  };
}

export const backup: readonly Ask[] = [start];
