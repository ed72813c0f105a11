import { exitCodes, messageOf, removeSecrets } from '@krillmanager/core';
import type { ChangedKey } from '@krillmanager/plan';
import { changeLines } from '../render/plan-text.ts';
import type { Context } from '../run/context.ts';

/** These commands leave no event, because monitoring runs them all the time. `krillc` records itself. */
const readOnly =
  /^(status|explain|probe|logs|events|report|audit|publishers|certs|backup list|backup verify|config .*|(roas|aspas) export|roas history|pipeline (check|drift)|help|users list|completion|man-page|version|krillc)$/;

const readOnlyInKrillc =
  /^(list|show|info|health|issues|history|bgp|stats|stale|statuses|status|connections|contact|request|response|config|report|help|--help|-h|--dryrun)$/;

/** The options of `krillc` that name what it changes. A deleted CA takes its own history with it. */
const optionWithHandle = /^(-c|--ca|--child|--parent|--publisher)=\w[\w/-]*$/;

/** Runs a command. One that can change something leaves an event, and a second one if it fails. */
export async function withEvents(
  context: Context,
  name: string,
  argv: readonly string[],
  run: () => Promise<number>,
): Promise<number> {
  const { machine, options } = context;
  if (readOnly.test(name) || options.dryRun || !machine.isRoot) return run();
  // No option takes a secret. But a URL may have one, even with a space, and the command's refusal may repeat it.
  const passwords = argv.flatMap((word) => /:\/\/[^/:]*:(.{4,})@/s.exec(word)?.[1] ?? []);
  const recordAsIs = await recorder(context, name);
  const record = (text: string) => recordAsIs(removeSecrets(text, passwords));
  await record(['krillmanager', ...argv].join(' '));
  try {
    const code = await run();
    if (code !== exitCodes.ok) await record(`${name} has failed with exit code ${code}`);
    return code;
  } catch (error) {
    await record(`${name} has failed: ${messageOf(error)}`);
    throw error;
  }
}

/** One event for each key, because an event is short. @param changes without secrets */
export async function recordChangedKeys(
  context: Context,
  name: string,
  changes: readonly ChangedKey[],
): Promise<void> {
  if (changes.length === 0) return;
  const record = await recorder(context, name);
  for (const change of changes) await record(`${name} changes ${changeLines(change).join('')}`);
}

/** The lower-case words that are not the value of a preceding option. */
const subcommandsIn = (argv: readonly string[]): readonly string[] =>
  argv.filter((word, at) => /^[a-z][a-z-]*$/.test(word) && !/^-[^=]*$/.test(argv[at - 1] ?? ''));

/** @param argv of krillc */
export function changesKrill(argv: readonly string[]): boolean {
  const words = subcommandsIn(argv);
  const flags = argv.filter((word) => word.startsWith('-'));
  return words.length > 0 && ![...words, ...flags].some((word) => readOnlyInKrillc.test(word));
}

/** Records krillc's subcommands and handles. Other options may have a token; Krill's history has the details. */
export async function recordKrillc(context: Context, argv: readonly string[]): Promise<void> {
  if (!changesKrill(argv)) return;
  const record = await recorder(context, 'krillc');
  const handles = argv
    .map((word, at) => (word.includes('=') ? word : `${word}=${argv[at + 1] ?? ''}`))
    .filter((option) => optionWithHandle.test(option));
  await record(['krillc', ...subcommandsIn(argv), ...handles].join(' ').replaceAll('=', ' '));
}

async function recorder({ machine }: Context, code: string) {
  const login = await machine.login();
  return (text: string) =>
    machine.recordEvent({ atMs: machine.clock.now(), kind: 'command', code, text, login });
}
