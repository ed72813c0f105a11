import { membersOnly } from '@krillmanager/core';
import { type Command, Option } from 'commander';
import { dryRun, json, noInput, yes } from '../common-options.ts';
import type { Add } from './add-command.ts';

export function addBackup(program: Command, add: Add): void {
  const local = new Option('--local', 'do not copy it to backup.remote');
  const backup = add(
    program,
    'backup',
    membersOnly,
    [local, dryRun, yes, noInput, json],
    async () => (await import('../commands/backup.ts')).backupCommand,
  )
    .description("save Krill's data and keys, the settings and the certificates in one archive")
    .argument(
      '[file]',
      'a directory, or a file name with "." or "/" in it (default: /var/backups/krillmanager)',
    );
  add(
    backup,
    'list',
    membersOnly,
    [json],
    async () => (await import('../commands/backup-list.ts')).backupListCommand,
  )
    .description('list the backups on all nodes and on backup.remote')
    .argument('[remote]', 'list only this remote of rclone; this needs no cluster');
  add(
    backup,
    'verify',
    membersOnly,
    [json],
    async () => (await import('../commands/backup-verify.ts')).backupVerifyCommand,
  )
    .description("check a backup's hashes, data and keys, and change nothing")
    .argument(
      '[file]',
      'an archive, also as REMOTE:PATH, or REMOTE: for the newest there (default: the newest on this server)',
    );
}
