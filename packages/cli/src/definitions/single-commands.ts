import { allRoles, membersOnly, serviceNames } from '@krillmanager/core';
import { logSources } from '@krillmanager/logs/log-entry';
import { type Command, Option } from 'commander';
import { dryRun, json, noInput, yes } from '../common-options.ts';
import type { Add } from './add-command.ts';
import { addBackup } from './backup.ts';
import { clusterOptions } from './init-options.ts';

export function addCommands(program: Command, add: Add): void {
  add(
    program,
    'init',
    allRoles,
    clusterOptions,
    async () => (await import('../commands/init.ts')).initCommand,
  ).description('form the cluster, or add and remove nodes; can be repeated at any time');
  add(
    program,
    'edit',
    allRoles,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/edit.ts')).editCommand,
  ).description('change the applied configuration in an editor, on any manager');
  const watch = new Option('--watch', 'repeat it every two seconds');
  const quiet = new Option(
    '--quiet',
    'print nothing if the cluster is healthy, for cron',
  ).conflicts('watch');
  add(
    program,
    'status',
    allRoles,
    [watch, quiet, json],
    async () => (await import('../commands/status.ts')).statusCommand,
  ).description('show what runs where, what is wrong, and what to do');
  add(
    program,
    'explain',
    allRoles,
    [json],
    async () => (await import('../commands/explain.ts')).explainCommand,
  )
    .description('print the runbook of a fault or an alert: impact, diagnosis and repair')
    .argument('[name]', 'a fault code or the name of an alert (default: list them all)');
  const force = new Option('--force', 'leave even if it is still a node, or no other node answers');
  add(
    program,
    'leave',
    allRoles,
    [force, dryRun, yes, noInput, json],
    async () => (await import('../commands/leave.ts')).leaveCommand,
  ).description('clean up this server after it was removed from its cluster');
  add(
    program,
    'start',
    allRoles,
    [dryRun, json],
    async () => (await import('../commands/running.ts')).startCommand,
  ).description('start Krill, RRDP and rsync again after "stop"');
  add(
    program,
    'stop',
    allRoles,
    [dryRun, yes, json],
    async () => (await import('../commands/running.ts')).stopCommand,
  ).description('stop Krill, RRDP and rsync on all nodes, until "start"');
  add(
    program,
    'restart',
    allRoles,
    [dryRun, json],
    async () => (await import('../commands/running.ts')).restartCommand,
  )
    .description('restart one service, or all of them, node by node')
    .argument('[service]', serviceNames.join(', '));
  add(
    program,
    'drain',
    membersOnly,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/drain.ts')).drainCommand,
  )
    .description(
      'prepare a server to be switched off, and wait until that is safe; it stays drained until "undrain", also after a reboot',
    )
    .argument('[node]', 'its address (default: this server)');
  add(
    program,
    'undrain',
    membersOnly,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/drain.ts')).undrainCommand,
  )
    .description('put a drained server back into service, or readmit one that is shut out')
    .argument('[node]', 'its address (default: this server)');
  add(
    program,
    'accept',
    membersOnly,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/accept.ts')).acceptCommand,
  ).description('publish an update that is held back because it removes many objects');
  add(
    program,
    'revoke-old-key',
    membersOnly,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/revoke-old-key.ts')).revokeOldKeyCommand,
  )
    .description("end a key rollover now, even if the new key's objects are not published")
    .argument('<ca>', 'a CA that has activated its new key');
  addBackup(program, add);
  const krillConf = new Option(
    '--krill-conf <file>',
    'the krill.conf of a Krill that you migrate, if its archive lacks it',
  );
  add(
    program,
    'restore',
    membersOnly,
    [krillConf, dryRun, yes, noInput, json],
    async () => (await import('../commands/restore.ts')).restoreCommand,
  )
    .description("replace Krill's data by that of a backup, or of a Krill that you migrate")
    .argument(
      '<file>',
      'archive of "backup", also as REMOTE:PATH, or the data directory of a Krill, or a tar of it',
    );
  add(
    program,
    'reissue',
    membersOnly,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/reissue.ts')).reissueCommand,
  ).description(
    'reissue all manifests and rejoin parents, after a revert to a snapshot or a wrong clock',
  );
  add(
    program,
    'audit',
    membersOnly,
    [json],
    async () => (await import('../commands/audit.ts')).auditCommand,
  ).description('check that relying parties get exactly the ROAs that are configured');
  add(
    program,
    'publishers',
    membersOnly,
    [json],
    async () => (await import('../commands/publishers.ts')).publishersCommand,
  )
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
    async () => (await import('../commands/compare-copies.ts')).compareCopiesCommand,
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
    async () => (await import('../commands/recover.ts')).recoverCommand,
  ).description(
    "regain the quorum if a majority of the servers is lost for good, or a single server's volume",
  );
  add(
    program,
    'replace-keys',
    membersOnly,
    [dryRun, yes, noInput, json],
    async () => (await import('../commands/replace-keys.ts')).replaceKeysCommand,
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
  add(
    program,
    'upgrade',
    allRoles,
    upgradeOptions,
    async () => (await import('../commands/upgrade.ts')).upgradeCommand,
  )
    .description('install another release on all servers, one after the other')
    .argument(
      '[file]',
      'archive of the release; leave it out to finish an upgrade by apt or by hand',
    );
  add(
    program,
    'report',
    allRoles,
    [yes, noInput, json],
    async () => (await import('../commands/report.ts')).reportCommand,
  )
    .description('collect status, versions and logs in one archive for support, without secrets')
    .argument('[file]', 'file or directory (default: /var/backups/krillmanager)');
  add(
    program,
    'certs',
    allRoles,
    [json],
    async () => (await import('../commands/certs.ts')).certsCommand,
  ).description('show the TLS certificate that each node presents, and when it is renewed');
  const forceRenewal = new Option('--force', 'renew it even if it is not due');
  add(
    program,
    'renew',
    allRoles,
    [forceRenewal, json],
    async () => (await import('../commands/renew.ts')).renewCommand,
  ).description('renew the TLS certificate if it is due; no request fails meanwhile');
  const logOptions = [
    new Option('-f, --follow', 'keep printing new lines'),
    new Option('--tail <n>', 'the last n lines only'),
    new Option('--since <time>', 'lines since this time: 2h, yesterday, "2026-11-21 20:10"'),
    new Option('--until <time>', 'lines before this time'),
    json,
  ];
  add(
    program,
    'logs',
    allRoles,
    logOptions,
    async () => (await import('../commands/logs.ts')).logsCommand,
  )
    .description('log of a service, from all nodes, in order of time')
    .argument('<service>', logSources.join(', '))
    .showHelpAfterError();
}
