/** The man pages krillmanager(8) and krillsync(1), from the definitions of their commands and options. */

import { paths } from '@krillmanager/core';
import type { Command } from 'commander';
import { nameOf } from '../given-options.ts';
import { withSubcommands } from './completion.ts';

/** Without these escapes, roff prints typographic hyphens and quotes, which no shell takes. */
const roff = (text: string): string =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll("'", '\\(aq')
    .replaceAll(/^\./gm, '\\&.');

const item = (term: string, description: string): string =>
  `.TP\n\\fB${roff(term)}\\fR\n${roff(description)}`;

/** The risks and examples that follow a command's help. */
function textAfterHelp(command: Command): string {
  const output = command.configureOutput();
  let text = '';
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  const after = text.slice(command.helpInformation().length).trim();
  command.configureOutput(output);
  return after;
}

/** Indented lines are examples, and keep their layout. */
function paragraph(text: string): string {
  const [heading = '', ...lines] = text.split('\n');
  if (!heading.endsWith(':')) return `.PP\n${roff(text)}`;
  const body = roff(lines.map((line) => line.replace(/^ {2}/, '')).join('\n'));
  return `.PP\n${roff(heading)}\n.RS\n${heading === 'Examples:' ? `.nf\n${body}\n.fi` : body}\n.RE`;
}

const notesOf = (command: Command): readonly string[] =>
  textAfterHelp(command).split(/\n\n+/).filter(Boolean).map(paragraph);

const sectionOf = (command: Command): readonly string[] => [
  `.SS "${roff(`${nameOf(command)} ${command.usage()}`.trim())}"`,
  roff(command.description()),
  ...command.registeredArguments
    .filter(({ description }) => description !== '')
    .map((argument) => item(argument.name(), argument.description)),
  ...command.options
    .filter(({ hidden }) => !hidden)
    .map(({ flags, description }) => item(flags, description)),
  ...notesOf(command),
];

export function manPage(program: Command): string {
  const sections = [...Map.groupBy(program.commands, (command) => command.helpGroup())].flatMap(
    ([group, commands]) => [
      `.SH "${(group || 'Other commands').replace(/:$/, '').toUpperCase()}"`,
      ...commands.flatMap(withSubcommands).flatMap(sectionOf),
    ],
  );
  const lines = [
    '.TH KRILLMANAGER 8 "" "Krill Manager" "System administration"',
    '.nh\n.ad l',
    `.SH NAME\nkrillmanager \\- ${roff(program.description())}`,
    '.SH SYNOPSIS\n\\fBkrillmanager\\fR \\fIcommand\\fR [\\fIoptions\\fR] [\\fIarguments\\fR]',
    '.SH DESCRIPTION',
    ...notesOf(program).map((text, at) => (at === 0 ? text.replace('.PP\n', '') : text)),
    ...sections,
    '.SH FILES',
    item(paths.configuration, 'the configuration'),
    item(`${paths.release}/docs`, 'the manual'),
    `.SH "SEE ALSO"\n${roff('krillc(8), open-cluster-ports(8), krillsync(1)')}`,
  ];
  return `${lines.join('\n')}\n`;
}

export function krillsyncManPage(command: Command): string {
  const help = command.createHelp();
  const groups = Map.groupBy(help.visibleOptions(command), (option) => option.helpGroupHeading);
  const lines = [
    '.TH KRILLSYNC 1 "" "Krill Manager" "User commands"',
    '.nh\n.ad l',
    '.SH NAME\nkrillsync \\- keep local copies of an RPKI repository',
    `.SH SYNOPSIS\n\\fBkrillsync\\fR ${roff(command.usage())}`,
    `.SH DESCRIPTION\n${roff(command.description())}`,
    ...command.registeredArguments.map((argument) => item(argument.name(), argument.description)),
    ...notesOf(command),
    '.SH OPTIONS',
    ...[...groups].flatMap(([heading = 'Other', options]) => [
      `.SS ${heading.replace(/:$/, '')}`,
      ...options.map((option) => item(option.flags, help.optionDescription(option))),
    ]),
    `.SH "SEE ALSO"\n${roff('rpki-client(8), rsyncd.conf(5)')}`,
  ];
  return `${lines.join('\n')}\n`;
}
