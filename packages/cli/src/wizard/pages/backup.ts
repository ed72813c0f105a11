import { basename } from 'node:path';
import { messageOf } from '@krillmanager/core';
import { originalMustBeOff } from '@krillmanager/restore/describe-others';
import { AskAgain, askChoice, askText, say } from '../../ask.ts';
import { fitTerminal } from '../../render/fit-terminal.ts';
import { describeName } from '../../status/check-names.ts';
import { type Answers, firstAnswers } from '../answers.ts';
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
  say(fitTerminal(originalMustBeOff, 2));
  throw new AskAgain();
}

async function askOrigin({ backup }: Answers, { readBackup }: Surroundings): Promise<BackupOrigin> {
  let origin: BackupOrigin | null = null;
  await askText({
    message: "Archive, or Krill's data directory:",
    ...(backup && { default: backup.file }),
    fault: async (text) => {
      if (text === '') return 'type a path on this server';
      try {
        origin = await readBackup(text);
        return null;
      } catch (error) {
        return messageOf(error);
      }
    },
  });
  if (origin === null) throw new AskAgain();
  return origin;
}

async function read(file: string, { readBackup }: Surroundings): Promise<BackupOrigin> {
  try {
    return await readBackup(file);
  } catch (error) {
    say(fitTerminal(messageOf(error), 2));
    throw new AskAgain();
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
      say(fitTerminal((await describeName(name, nodes, resolve)).note, 2));
    }
  }
  for (const note of backup.notes ?? []) say(fitTerminal(note, 2));
  const taken = { ...answers, backup, krill, domains };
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
