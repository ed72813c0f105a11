import { hourMs, krillsyncUid, krillUid } from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';
import { watchForNote } from './periodic.ts';

const users = { [krillUid]: 'Krill', [krillsyncUid]: 'krillsync' } as Record<string, string>;

/** Lines as in /etc/passwd, also from a directory service. Exit code 2: there is no such account. */
const askAccounts = async (): Promise<string> =>
  (await runCommand(['getent', 'passwd', ...Object.keys(users)], { accept: [2] })).stdout;

/** The kernel knows numbers only: an account with Krill's user id can do all that Krill can. */
export function accountWatch(nowMs: () => number, ask: () => Promise<string> = askAccounts) {
  return watchForNote(hourMs, nowMs, async () => {
    const lines = (await ask().catch(() => '')).split('\n').filter((line) => line !== '');
    const notes = lines.map((line) => {
      const [name, , id = ''] = line.split(':');
      return `the account ${name} has the user id ${id} of ${users[id]}, and all its rights: give it another id`;
    });
    return notes.join('; ') || null;
  });
}
