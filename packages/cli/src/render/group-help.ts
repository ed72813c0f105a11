import { type Command, Help, type Option } from 'commander';

const groups = {
  'for setup': ['init', 'edit', 'config', 'upgrade', 'leave'],
  'for monitoring': ['status', 'explain', 'probe', 'logs', 'events', 'report'],
  'for maintenance': ['start', 'stop', 'restart', 'drain', 'undrain', 'pause', 'resume'],
  'for ROAs and CAs': [
    'roas',
    'aspas',
    'pipeline',
    'krillc',
    'audit',
    'publishers',
    'accept',
    'revoke-old-key',
  ],
  'for backup and recovery': ['backup', 'restore', 'reissue', 'recover', 'compare-copies'],
  'for logins, TLS and keys': ['users', 'certs', 'renew', 'replace-keys'],
  'about this program': ['help', 'version', 'completion', 'man-page'],
};

/**
 * Groups the commands in the program's help.
 * @param unlisted hidden options would not do, because commander does not suggest those after a typo
 */
export function groupHelp(program: Command, unlisted: readonly Option[]): void {
  for (const [purpose, names] of Object.entries(groups)) {
    for (const command of program.commands) {
      if (names.includes(command.name())) command.helpGroup(`Commands ${purpose}:`);
    }
  }
  program.configureHelp({
    formatHelp: (command, help) => {
      const listed = help.visibleOptions(command).filter((option) => !unlisted.includes(option));
      help.visibleOptions = () => listed;
      return Help.prototype.formatHelp.call(help, command, help);
    },
  });
}
