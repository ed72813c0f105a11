import { membersOnly } from '@krillmanager/core';
import { type Command, Option } from 'commander';
import { dryRun, json, noInput, yes } from '../common-options.ts';
import type { Add } from './add-command.ts';

export function addUsers(program: Command, add: Add): void {
  const users = program
    .command('users')
    .description("add, remove and list Krill's users, or replace its admin token");
  const changeOptions = [dryRun, yes, noInput, json];
  const addOptions = [
    new Option(
      '--role <role>',
      'admin, readwrite, readonly, a role of auth_roles, or roas: it can change only the ROAs and ASPAs of --ca',
    ),
    new Option('--ca <names>', 'for the role roas: its CAs, separated by commas'),
    new Option('--password-file <file>', 'default: ask for the password, or read standard input'),
    new Option('--keep-password', 'change only the role or the CAs').conflicts('passwordFile'),
  ];
  add(
    users,
    'add',
    membersOnly,
    [...addOptions, ...changeOptions],
    async () => (await import('../commands/users.ts')).usersAdd,
  )
    .description('add a user, or change its password or role; Krill restarts')
    .argument('<name>', 'such as joe@example.net');
  add(
    users,
    'remove',
    membersOnly,
    changeOptions,
    async () => (await import('../commands/users.ts')).usersRemove,
  )
    .description('remove a user, and end all open logins; Krill restarts')
    .argument('<name>');
  add(
    users,
    'list',
    membersOnly,
    [json],
    async () => (await import('../commands/users.ts')).usersList,
  ).description('show each user with its role and CAs');
  add(
    users,
    'replace-token',
    membersOnly,
    changeOptions,
    async () => (await import('../commands/users.ts')).usersReplaceToken,
  ).description('replace the admin token, and no other secret; Krill restarts');
}
