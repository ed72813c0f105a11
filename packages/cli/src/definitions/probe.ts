import { allRoles } from '@krillmanager/core';
import { type Command, Option } from 'commander';
import { json } from '../common-options.ts';
import type { Add } from './add-command.ts';

export function addProbe(program: Command, add: Add): void {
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
  add(
    program,
    'probe',
    allRoles,
    [caFile, rsync, textfile, json],
    async () => (await import('../commands/probe.ts')).probeCommand,
  )
    .description('fetch the repository as relying parties do, from every address of its name')
    .argument('[url]', "the notification's URL (default: that of this cluster)");
}
