import { exitCodes, type NamedText, rootOnly, UserError } from '@krillmanager/core';
import { askChoice, isTerminal, Stopped, WentBack } from '../ask.ts';
import { parseIfValid } from '../configuration/applied-text.ts';
import { currentSettings } from '../configuration/current-settings.ts';
import { type Draft, saveConfiguration } from '../configuration/draft.ts';
import type { Options } from '../given-options.ts';
import { errorText } from '../render/report-error.ts';
import type { Context } from '../run/context.ts';
import { onFirst } from '../run/on-interrupt.ts';
import { driftedKeys } from '../status/configuration-drift.ts';
import { initMaster } from './init-master.ts';

interface DraftOptions extends Pick<Draft, 'applied' | 'awaitsData' | 'files'> {
  /** The configuration file to write, or null if only the cluster keeps the text. */
  readonly file: string | null;
}

/**
 * Applies a draft, the unsaved configuration text of the wizard or of `edit`, as `init` applies the file. Before the
 * first change it shows the plan and asks. The wizard's file is saved then, so that `init` can continue an interrupted
 * run. An edit is saved only once the cluster has it, so that no later `init` meets a value that was refused.
 * @returns the exit code; null if the operator wants to change the draft, or has to
 */
export async function applyDraft(
  context: Context,
  draft: NamedText,
  { file, ...extras }: DraftOptions,
): Promise<number | null> {
  const { machine, options, log } = context;
  let isAccepted = false;
  const isEdit = extras.applied !== undefined;
  const save = async (): Promise<void> => {
    for (const [path, text] of extras.files ?? [])
      await machine.local.write(path, text.reveal(), rootOnly);
    const backupName =
      file === null ? null : await saveConfiguration(machine.local, { ...draft, name: file });
    if (backupName !== null) log(`The previous file is kept as ${backupName}`);
  };
  // `init` calls this with true before it executes a plan, and with false once the cluster has the settings.
  const accept = async (isPlanned: boolean): Promise<void> => {
    if (!isAccepted) await confirmPlan(isPlanned, options);
    if (isEdit ? !isPlanned : !isAccepted) await save();
    isAccepted = true;
    stopListening();
  };
  const { promise: interrupted, reject } = Promise.withResolvers<never>();
  const stopListening = onFirst('SIGINT', () => reject(new Stopped()));
  try {
    return await Promise.race([initMaster(context, { ...draft, ...extras, accept }), interrupted]);
  } catch (error) {
    if (error instanceof WentBack) return null;
    if (isAccepted && isEdit && (await isApplied(draft, context))) await save();
    const canChange = error instanceof UserError && !(error instanceof Stopped) && isTerminal();
    if (isAccepted || !canChange) throw error;
    log(errorText(error));
    const shouldRetry = await wantsRetry(error);
    return shouldRetry ? applyDraft(context, draft, { file, ...extras }) : null;
  } finally {
    stopListening();
  }
}

/** A run may fail after it has stored the settings. `init` then completes it with the new file. */
async function isApplied({ text }: NamedText, { machine }: Context): Promise<boolean> {
  const settings = (await currentSettings(machine).catch(() => null))?.settings;
  return settings != null && driftedKeys(parseIfValid(text), settings)?.length === 0;
}

/** @returns false: the operator wants to change the draft. @throws Stopped */
async function wantsRetry({ exitCode }: UserError): Promise<boolean> {
  const again = { name: 'try again', value: 'again' } as const;
  const others = [
    { name: 'change something', value: 'change' },
    { name: 'stop', value: 'stop' },
  ] as const;
  // After a usage error, a retry with the same values would fail again.
  const choices = exitCode === exitCodes.usage ? others : [again, ...others];
  const next = await askChoice<'again' | 'change' | 'stop'>('What next?', choices).catch(
    (error: unknown) => {
      if (error instanceof WentBack) return 'change';
      throw error;
    },
  );
  if (next === 'stop') throw new Stopped();
  return next === 'again';
}

/** @throws WentBack if the operator wants to change something; UserError if it cannot ask */
async function confirmPlan(isPlanned: boolean, { yes, input }: Options): Promise<void> {
  if (yes) return;
  if (input === false || !isTerminal()) {
    throw new UserError('the plan needs a confirmation', {
      hint: 'nothing was changed; add --yes to confirm',
      exitCode: exitCodes.notConfirmed,
    });
  }
  const question = isPlanned ? 'Go on with this plan?' : 'Save this configuration?';
  const choices = [
    { name: 'yes', value: true },
    { name: 'no, change something', value: false },
  ];
  if (!(await askChoice(question, choices))) throw new WentBack();
}
