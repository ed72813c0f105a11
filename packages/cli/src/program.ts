import type { Role } from '@krillmanager/core';
import { allRoles, exitCodes, membersOnly, serviceNames } from '@krillmanager/core';
import { logSources } from '@krillmanager/logs/log-entry';
import { Command, CommanderError, Option } from 'commander';
import { acceptCommand } from './commands/accept.ts';
import { auditCommand } from './commands/audit.ts';
import { backupCommand } from './commands/backup.ts';
import { backupListCommand } from './commands/backup-list.ts';
import { backupVerifyCommand } from './commands/backup-verify.ts';
import { certsCommand } from './commands/certs.ts';
import { compareCopiesCommand } from './commands/compare-copies.ts';
import { configCheck, configNginx, configSchema, configShow } from './commands/config.ts';
import { drainCommand, undrainCommand } from './commands/drain.ts';
import { editCommand } from './commands/edit.ts';
import { eventsCommand } from './commands/events.ts';
import { explainCommand } from './commands/explain.ts';
import { completionCommand, helpCommand, manPageCommand } from './commands/help.ts';
import { initCommand } from './commands/init.ts';
import { leaveCommand } from './commands/leave.ts';
import { logsCommand } from './commands/logs.ts';
import { pauseCommand, resumeCommand } from './commands/pause.ts';
import { probeCommand } from './commands/probe.ts';
import { publishersCommand } from './commands/publishers.ts';
import { recoverCommand } from './commands/recover.ts';
import { reissueCommand } from './commands/reissue.ts';
import { renewCommand } from './commands/renew.ts';
import { replaceKeysCommand } from './commands/replace-keys.ts';
import { reportCommand } from './commands/report.ts';
import { restoreCommand } from './commands/restore.ts';
import { revokeOldKeyCommand } from './commands/revoke-old-key.ts';
import { restartCommand, startCommand, stopCommand } from './commands/running.ts';
import { statusCommand } from './commands/status.ts';
import { upgradeCommand } from './commands/upgrade.ts';
import { usersAdd, usersList, usersRemove, usersReplaceToken } from './commands/users.ts';
import { versionCommand } from './commands/version.ts';
import { dryRun, json, noInput, unneededYes, yes } from './common-options.ts';
import { withEvents } from './events/record-command.ts';
import { givenOptions, nameOf, spellSlave, takeValuesOnce } from './given-options.ts';
import { krillcCommand } from './krillc/krillc-command.ts';
import { examples, examplesOf } from './render/examples.ts';
import { groupHelp } from './render/group-help.ts';
import { asksForJson } from './render/report-error.ts';
import { risksOf } from './render/risks.ts';
import { withTicker } from './render/ticker.ts';
import { addRoaCommands } from './roas/add-commands.ts';
import { roaContextOf } from './roas/node-access.ts';
import { type Context, contextOf } from './run/context.ts';
import type { CommandMachine } from './run/machine.ts';
import { requireRole } from './run/require-role.ts';
import { explainUsage } from './usage-error.ts';

const configurationOptions = [
  new Option(
    '--config <file>',
    'configuration file (default: /etc/krillmanager/krillmanager.yaml)',
  ),
  new Option('--private', "certificates from the cluster's own TLS CA (tls.mode: private)"),
  new Option(
    '--use-lets-encrypt-staging',
    "certificates from Let's Encrypt's test server, which clients do not trust (tls.directory)",
  ),
];

const slave = new Option('--slave <1>', 'make this server a slave, which waits for its master');
// Commander cannot parse the notation that the help shows, so it is set afterwards.
slave.flags = '--slave[=1]';

/** They can stand before or after the command. The original Krill Manager had `--slave=1 init`. */
const initOptions = [
  ...configurationOptions,
  new Option('--slave-ips <ips>', 'addresses of the other nodes, separated by commas, or "none"'),
  slave,
  new Option('--master <ip>', 'on a slave: accept this master only'),
  new Option(
    '--join-secret-file <file>',
    'for automation: the join secret of a slave, or on the master those of its new slaves, one on each line',
  ),
  new Option('--wait <seconds>', 'on a slave: how long to wait until it is a member'),
  new Option(
    '--advertise <ip>',
    'address of this server in the cluster (default: the one with the route to the slaves)',
  ),
  new Option(
    '--wait-slaves <seconds>',
    'how long to wait for slaves that are not ready (default: 600)',
  ),
  new Option(
    '--wizard',
    'ask for all that the other options leave open; on a terminal without a configuration, this is the default',
  ),
  new Option(
    '--allow-revoked',
    'let the configuration bring back an admin token, user or password that was removed',
  ),
];
const clusterOptions = [...initOptions, dryRun, yes, noInput, json];

/** These answer at once, or use the terminal themselves: for a prompt, a child process or a live view. */
const withoutTicker =
  /^(help|version|completion|man-page|explain|config .*|init|edit|upgrade|stop|users add|krillc|status|logs|probe|(roas|aspas) .*)$/;

type Run = (context: Context, ...words: string[]) => Promise<number>;

/** Adds a command that is run with the options before and after it. */
type Add = (
  parent: Command,
  name: string,
  roles: readonly Role[],
  options: readonly Option[],
  run: Run,
) => Command;

/** @returns the exit code. @throws UserError (usage) for unknown arguments */
export async function runProgram(
  argv: readonly string[],
  machine: CommandMachine,
): Promise<number> {
  const program = new Command('krillmanager')
    .description('Runs Krill, NGINX and rsyncd as one RPKI publication service on a cluster')
    .enablePositionalOptions()
    .helpCommand(false)
    .showSuggestionAfterError()
    // The error is reported by main.ts, like all others.
    .configureOutput({
      outputError: () => {},
      writeOut: (text) => machine.stdout.write(text),
      getOutHelpWidth: () => machine.stdout.columns ?? 80,
      writeErr: (text) => machine.stderr.write(text),
    })
    .exitOverride()
    .addHelpText('after', examples);
  for (const option of clusterOptions) program.addOption(option);
  let code: number = exitCodes.ok;
  const add: Add = (parent, name, roles, options, run) => {
    const command = parent.command(name);
    for (const option of options) command.addOption(option);
    // `krillc` and `help` have no options, and take --yes only before their names.
    if (options.length > 0 && !options.includes(yes)) command.addOption(unneededYes);
    return command.action(async () => {
      requireRole(machine, roles, nameOf(command));
      const context = contextOf(machine, givenOptions(command));
      const runRecorded = (given: Context) =>
        withEvents(given, nameOf(command), argv, () => run(given, ...command.args));
      const hasTicker = !context.options.follow && !withoutTicker.test(nameOf(command));
      code = await (hasTicker ? withTicker(context, runRecorded) : runRecorded(context));
    });
  };
  addCommands(program, add);
  addEvents(program, add);
  addProbe(program, add);
  addConfig(program, add);
  addRoas(program, add);
  addUsers(program, add);
  // It checks the role itself, because `config user` needs no Krill.
  add(program, 'krillc', allRoles, [], krillcCommand)
    .description("Krill's own command line, connected to the Krill of this cluster")
    .passThroughOptions()
    .allowUnknownOption()
    .helpOption(false)
    .argument('[arguments...]');
  add(program, 'help', allRoles, [], (_context, ...words) => helpCommand(program, words))
    .description('this help, or that of one command')
    .argument('[command...]');
  add(program, 'version', allRoles, [json], versionCommand).description(
    'versions of Krill Manager and of Krill',
  );
  add(program, 'completion', allRoles, [], (context, shell) =>
    completionCommand(context, program, shell),
  )
    .description('print the script that completes commands and options in a shell')
    .argument('<shell>', 'bash, zsh');
  add(program, 'man-page', allRoles, [], (context) => manPageCommand(context, program)).description(
    'print the man page of all commands, as roff',
  );
  program.option('--version', 'print the version').on('option:version', () => {
    throw new CommanderError(0, 'krillmanager.version', '');
  });
  for (const command of program.commands.flatMap((each) => [each, ...each.commands])) {
    command.addHelpText('after', risksOf(command.name()));
    command.addHelpText('after', examplesOf(nameOf(command)) || examplesOf(command.name()));
    takeValuesOnce(command);
  }
  takeValuesOnce(program);
  groupHelp(program, initOptions);
  return parse(program, argv, machine, () => code);
}

function addCommands(program: Command, add: Add): void {
  add(program, 'init', allRoles, clusterOptions, initCommand).description(
    'form the cluster, or add and remove nodes; can be repeated at any time',
  );
  add(program, 'edit', allRoles, [dryRun, yes, noInput, json], editCommand).description(
    'change the applied configuration in an editor, on any manager',
  );
  const watch = new Option('--watch', 'repeat it every two seconds');
  const quiet = new Option(
    '--quiet',
    'print nothing if the cluster is healthy, for cron',
  ).conflicts('watch');
  add(program, 'status', allRoles, [watch, quiet, json], statusCommand).description(
    'show what runs where, what is wrong, and what to do',
  );
  add(program, 'explain', allRoles, [json], explainCommand)
    .description('print the runbook of a fault or an alert: impact, diagnosis and repair')
    .argument('[name]', 'a fault code or the name of an alert (default: list them all)');
  const force = new Option('--force', 'leave even if it is still a node, or no other node answers');
  add(program, 'leave', allRoles, [force, dryRun, yes, noInput, json], leaveCommand).description(
    'clean up this server after it was removed from its cluster',
  );
  add(program, 'start', allRoles, [dryRun, json], startCommand).description(
    'start Krill, RRDP and rsync again after "stop"',
  );
  add(program, 'stop', allRoles, [dryRun, yes, json], stopCommand).description(
    'stop Krill, RRDP and rsync on all nodes, until "start"',
  );
  add(program, 'restart', allRoles, [dryRun, json], restartCommand)
    .description('restart one service, or all of them, node by node')
    .argument('[service]', serviceNames.join(', '));
  add(program, 'drain', membersOnly, [dryRun, yes, noInput, json], drainCommand)
    .description(
      'prepare a server to be switched off, and wait until that is safe; it stays drained until "undrain", also after a reboot',
    )
    .argument('[node]', 'its address (default: this server)');
  add(program, 'undrain', membersOnly, [dryRun, yes, noInput, json], undrainCommand)
    .description('put a drained server back into service, or readmit one that is shut out')
    .argument('[node]', 'its address (default: this server)');
  add(program, 'accept', membersOnly, [dryRun, yes, noInput, json], acceptCommand).description(
    'publish an update that is held back because it removes many objects',
  );
  add(program, 'revoke-old-key', membersOnly, [dryRun, yes, noInput, json], revokeOldKeyCommand)
    .description("end a key rollover now, even if the new key's objects are not published")
    .argument('<ca>', 'a CA that has activated its new key');
  addBackup(program, add);
  const krillConf = new Option(
    '--krill-conf <file>',
    'the krill.conf of a Krill that you migrate, if its archive lacks it',
  );
  add(program, 'restore', membersOnly, [krillConf, dryRun, yes, noInput, json], restoreCommand)
    .description("replace Krill's data by that of a backup, or of a Krill that you migrate")
    .argument(
      '<file>',
      'archive of "backup", also as REMOTE:PATH, or the data directory of a Krill, or a tar of it',
    );
  add(program, 'reissue', membersOnly, [dryRun, yes, noInput, json], reissueCommand).description(
    'reissue all manifests and rejoin parents, after a revert to a snapshot or a wrong clock',
  );
  add(program, 'audit', membersOnly, [json], auditCommand).description(
    'check that relying parties get exactly the ROAs that are configured',
  );
  add(program, 'publishers', membersOnly, [json], publishersCommand)
    .description("list the repository's publishers and their states, those with problems first")
    .argument('[name]', 'show only this publisher, and what to do');
  const fromBrick = new Option(
    '--from <address>',
    "while a brick is absent: where the others differ and none is known to be right, take this node's files. Changes that it has missed are lost",
  );
  add(
    program,
    'compare-copies',
    membersOnly,
    [fromBrick, dryRun, yes, noInput, json],
    compareCopiesCommand,
  ).description('find files in which the bricks differ, and repair them from the other replicas');
  const lastCopy = new Option(
    '--last-copy',
    'continue even if no remaining brick has finished its first heal',
  );
  add(
    program,
    'recover',
    membersOnly,
    [lastCopy, dryRun, yes, noInput, json],
    recoverCommand,
  ).description(
    "regain the quorum if a majority of the servers is lost for good, or a single server's volume",
  );
  add(
    program,
    'replace-keys',
    membersOnly,
    [dryRun, yes, noInput, json],
    replaceKeysCommand,
  ).description(
    "replace the nodes' keys, the cluster's TLS CA and Krill's token, if an attacker may have read them",
  );
  const rollback = new Option('--rollback', 'roll back to the previous release');
  const without = new Option(
    '--without <ips>',
    'leave out these nodes, which are down or shut out; separated by commas',
  );
  const defaults = new Option('--defaults', "the last step: list and apply today's defaults");
  const upgradeOptions = [rollback, without, defaults, dryRun, yes, noInput, json];
  add(program, 'upgrade', allRoles, upgradeOptions, upgradeCommand)
    .description('install another release on all servers, one after the other')
    .argument(
      '[file]',
      'archive of the release; leave it out to finish an upgrade by apt or by hand',
    );
  add(program, 'report', allRoles, [yes, noInput, json], reportCommand)
    .description('collect status, versions and logs in one archive for support, without secrets')
    .argument('[file]', 'file or directory (default: /var/backups/krillmanager)');
  add(program, 'certs', allRoles, [json], certsCommand).description(
    'show the TLS certificate that each node presents, and when it is renewed',
  );
  const forceRenewal = new Option('--force', 'renew it even if it is not due');
  add(program, 'renew', allRoles, [forceRenewal, json], renewCommand).description(
    'renew the TLS certificate if it is due; no request fails meanwhile',
  );
  const logOptions = [
    new Option('-f, --follow', 'keep printing new lines'),
    new Option('--tail <n>', 'the last n lines only'),
    new Option('--since <time>', 'lines since this time: 2h, yesterday, "2026-11-21 20:10"'),
    new Option('--until <time>', 'lines before this time'),
    json,
  ];
  add(program, 'logs', allRoles, logOptions, logsCommand)
    .description('log of a service, from all nodes, in order of time')
    .argument('<service>', logSources.join(', '))
    .showHelpAfterError();
}

function addBackup(program: Command, add: Add): void {
  const local = new Option('--local', 'do not copy it to backup.remote');
  const backup = add(
    program,
    'backup',
    membersOnly,
    [local, dryRun, yes, noInput, json],
    backupCommand,
  )
    .description("save Krill's data and keys, the settings and the certificates in one archive")
    .argument(
      '[file]',
      'a directory, or a file name with "." or "/" in it (default: /var/backups/krillmanager)',
    );
  add(backup, 'list', membersOnly, [json], backupListCommand)
    .description('list the backups on all nodes and on backup.remote')
    .argument('[remote]', 'list only this remote of rclone; this needs no cluster');
  add(backup, 'verify', membersOnly, [json], backupVerifyCommand)
    .description("check a backup's hashes, data and keys, and change nothing")
    .argument(
      '[file]',
      'an archive, also as REMOTE:PATH, or REMOTE: for the newest there (default: the newest on this server)',
    );
}

function addEvents(program: Command, add: Add): void {
  const eventOptions = [
    new Option(
      '--since <time>',
      'events since this time: 7d, yesterday, "2026-11-21 20:10" (default: 24h)',
    ),
    new Option('-f, --follow', 'keep printing new events'),
    json,
  ];
  add(program, 'events', allRoles, eventOptions, eventsCommand).description(
    'timeline of all nodes: faults, failovers, automatic actions and commands',
  );
  const duration = new Option(
    '--for <duration>',
    'when it expires: 30m, 1d, up to 7d (default: 2h)',
  );
  add(program, 'pause', allRoles, [duration, json], pauseCommand).description(
    'suspend automatic repairs on all nodes for a while; failover still works',
  );
  add(program, 'resume', allRoles, [json], resumeCommand).description('end a pause');
}

function addProbe(program: Command, add: Add): void {
  const caFile = new Option(
    '--ca-file <file>',
    'further TLS CAs to trust, in PEM, e.g. with tls.mode: private',
  );
  const rsync = new Option(
    '--rsync <url>',
    "rsync server to ask (default: the one in the objects' URIs)",
  );
  const textfile = new Option(
    '--textfile <file>',
    "write metrics for node_exporter's textfile collector instead; - is standard output",
  ).conflicts('json');
  add(program, 'probe', allRoles, [caFile, rsync, textfile, json], probeCommand)
    .description('fetch the repository as relying parties do, from every address of its name')
    .argument('[url]', "the notification's URL (default: that of this cluster)");
}

function addRoas(program: Command, add: Add): void {
  // With --server, they work on any machine. So they check the role themselves.
  addRoaCommands(program, (parent, name, options, run) =>
    add(parent, name, allRoles, options, (context, ...words) =>
      run(roaContextOf(context), ...words),
    ),
  );
}

function addUsers(program: Command, add: Add): void {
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
  add(users, 'add', membersOnly, [...addOptions, ...changeOptions], usersAdd)
    .description('add a user, or change its password or role; Krill restarts')
    .argument('<name>', 'such as joe@example.net');
  add(users, 'remove', membersOnly, changeOptions, usersRemove)
    .description('remove a user, and end all open logins; Krill restarts')
    .argument('<name>');
  add(users, 'list', membersOnly, [json], usersList).description(
    'show each user with its role and CAs',
  );
  add(users, 'replace-token', membersOnly, changeOptions, usersReplaceToken).description(
    'replace the admin token, and no other secret; Krill restarts',
  );
}

function addConfig(program: Command, add: Add): void {
  const config = program.command('config').description('show or check the configuration');
  add(config, 'show', allRoles, [...configurationOptions, json], configShow).description(
    'print the values in effect, from flags, environment, file and defaults',
  );
  add(config, 'check', allRoles, [...configurationOptions, json], configCheck).description(
    'check the configuration file, and the files named in it',
  );
  add(config, 'nginx', allRoles, configurationOptions, configNginx).description(
    'print an nginx.conf for a cache without a cluster (publication.mode: caching)',
  );
  add(config, 'schema', allRoles, [json], configSchema).description('JSON Schema of the file');
}

async function parse(
  program: Command,
  argv: readonly string[],
  machine: CommandMachine,
  code: () => number,
) {
  try {
    await program.parseAsync(spellSlave(argv), { from: 'user' });
    return code();
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'krillmanager.version') {
      return versionCommand(contextOf(machine, { json: asksForJson(argv) }));
    }
    // Commander throws for requested help too, which is no error.
    if (error.exitCode === 0) return exitCodes.ok;
    throw explainUsage(error, program, argv);
  }
}
