/**
 * Completion scripts for bash and zsh, from the definitions of the commands. They are static,
 * because a start of the program at each Tab would be slow.
 */

import type { Argument, Command, Option } from 'commander';
import { nameOf } from '../given-options.ts';

interface Word {
  readonly word: string;
  readonly description: string;
}

export const withSubcommands = (command: Command): readonly Command[] => [
  command,
  ...command.commands.flatMap(withSubcommands),
];

const optionsOf = (command: Command): readonly Option[] =>
  command.options.filter(({ hidden }) => !hidden);

/** Whether the name of a value, such as `<file>`, stands for a path. */
const isPath = (placeholder: string): boolean => /file|backup|directory/.test(placeholder);

/** A description that only lists words has the values. Their commands refuse others themselves. */
const valuesOf = ({ argChoices, description }: Argument): readonly string[] =>
  argChoices ?? (/^[a-z-]+(, [a-z-]+)+$/.test(description) ? description.split(', ') : []);

/** What can follow a command as its first argument. */
function argumentsOf(command: Command): readonly Word[] {
  const [first] = command.registeredArguments;
  const { commands } = nameOf(command) === 'help' ? (command.parent ?? command) : command;
  return [
    ...commands.map((each) => ({ word: each.name(), description: each.description() })),
    ...(first ? valuesOf(first) : []).map((word) => ({ word, description: '' })),
  ];
}

const flagsOf = (command: Command): readonly Word[] => [
  ...optionsOf(command).flatMap(({ long, description }) =>
    long ? [{ word: long, description }] : [],
  ),
  { word: '--help', description: 'show the help' },
];

const quote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** A function for both shells. It sets the variables that describe the command in $1. */
function definitions(program: Command, format: (word: Word) => string): string {
  const list = (words: readonly Word[]) => `(${words.map(format).map(quote).join(' ')})`;
  const set = (names: readonly (string | undefined)[]) => quote(` ${names.join(' ')} `);
  const cases = withSubcommands(program).map((command) => {
    const withValue = optionsOf(command).filter(({ required }) => required);
    const withPath = withValue.filter(({ flags }) => isPath(flags.replace(/^[^<]*/, '')));
    const takesPath =
      nameOf(command) === 'krillc' || command.registeredArguments.some((a) => isPath(a.name()));
    return `    ${quote(nameOf(command))})
      subcommands=${set(command.commands.map((each) => each.name()))}
      with_value=${set(withValue.map(({ long }) => long))}
      with_path=${set(withPath.map(({ long }) => long))}
      takes_path=${takesPath}
      values=${list(argumentsOf(command))}
      flags=${list(flagsOf(command))} ;;`;
  });
  return `_krillmanager_define() {\n  case $1 in\n${cases.join('\n')}\n  esac\n}`;
}

const variables = `local subcommands with_value with_path takes_path command='' option='' has_argument=false word
  local -a values flags`;

/** For both shells. It finds the command, and the option that still waits for its value. */
const readWords = (words: string): string => `_krillmanager_define ''
  for word in ${words}; do
    if [[ -n $option ]]; then
      option=''
    elif [[ $word == -* ]]; then
      [[ $with_value != *" $word "* ]] || option=$word
    elif ! $has_argument && [[ $subcommands == *" $word "* ]]; then
      command=\${command:+$command }$word
      _krillmanager_define "$command"
    else
      has_argument=true
    fi
  done`;

export const bashCompletion = (program: Command): string => `# bash completion for krillmanager
${definitions(program, ({ word }) => word)}

_krillmanager() {
  ${variables} typed
  local line=\${COMP_LINE:0:COMP_POINT} current
  # COMP_WORDS would also be split at = : and @.
  read -ra typed <<<"$line"
  [[ $line != *[[:space:]] ]] || typed+=('')
  current=\${typed[-1]}
  ${readWords(`"\${typed[@]:1:\${#typed[@]}-2}"`)}
  [[ $current != --*=* ]] || option=\${current%%=*}
  COMPREPLY=()
  if [[ -n $option ]]; then
    [[ $with_path != *" $option "* ]] || compopt -o default
  elif [[ $current == -* ]]; then
    mapfile -t COMPREPLY < <(compgen -W "\${flags[*]}" -- "$current")
  else
    $has_argument || mapfile -t COMPREPLY < <(compgen -W "\${values[*]}" -- "$current")
    ! $takes_path || compopt -o default
  fi
}
complete -F _krillmanager krillmanager
`;

export const zshCompletion = (program: Command): string => `#compdef krillmanager
${definitions(program, ({ word, description }) => (description ? `${word}:${description}` : word))}

_krillmanager() {
  ${variables}
  local matches=$compstate[nmatches]
  ${readWords(`"\${(@)words[2,CURRENT-1]}"`)}
  if [[ $PREFIX == --*=* ]]; then
    option=\${PREFIX%%=*}
    compset -P 1 '*='
  fi
  if [[ -n $option ]]; then
    [[ $with_path != *" $option "* ]] || _files
  elif [[ $PREFIX == -* ]]; then
    _describe option flags
  else
    $has_argument || _describe command values
    ! $takes_path || _files
  fi
  ((compstate[nmatches] > matches))
}

# zsh runs a file in its fpath as the body of this function.
if [[ $funcstack[1] == _krillmanager ]]; then _krillmanager "$@"; else compdef _krillmanager krillmanager; fi
`;
