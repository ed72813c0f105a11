import { exitCodes, parseConfiguration, paths, rootOnly, UserError } from '@krillmanager/core';
import { timeInName } from '@krillmanager/host';
import { readAppliedText } from '../configuration/applied-text.ts';
import { currentSettings } from '../configuration/current-settings.ts';
import { openText } from '../configuration/edit-text.ts';
import { applyDraft } from '../init/apply-draft.ts';
import type { Context } from '../run/context.ts';

const name = 'krillmanager.yaml';

/** Opens the applied configuration in an editor, and applies the changed text as `init` does. */
export async function editCommand(context: Context): Promise<number> {
  const { machine, options, log, print } = context;
  machine.requireRoot('krillmanager edit');
  const appliedText = await readApplied(context);
  const applied = parseConfiguration({ file: { name, text: appliedText } });
  // If this server has a file, the next `init` here applies it. So it has to change, too.
  const file =
    (await machine.local.read(paths.configuration)) === null ? null : paths.configuration;
  const editorFile = await openText(name, appliedText);
  let text = appliedText;
  /** An approval may take days, and a reboot empties /tmp. @returns the command that applies the text */
  const keepText = async (): Promise<string> => {
    const draftFile = `${paths.configuration}.draft-${timeInName(new Date(machine.clock.now()))}`;
    await machine.local.write(draftFile, text, rootOnly);
    return `krillmanager --config=${draftFile} init`;
  };
  try {
    for (let code: number | null = null; ;) {
      text = await editorFile.edit();
      if (text === appliedText) {
        const result = { event: 'finished', ok: true, steps: 0 };
        print(result, 'Nothing changed.\n');
        code = exitCodes.ok;
      } else code = await applyDraft(context, { name, text }, { file, applied });
      // Null: the operator wants to edit the text again.
      if (code === null) continue;
      if (options.dryRun && text !== appliedText)
        log(`To apply your text later: ${await keepText()}`);
      await editorFile.remove();
      return code;
    }
  } catch (error) {
    if (text !== appliedText)
      log(`Your text is kept. To try it again, once it is corrected: ${await keepText()}`);
    await editorFile.remove();
    throw error;
  }
}

async function readApplied({ machine }: Context): Promise<string> {
  const { settings, readable } = await currentSettings(machine);
  if (settings === null) {
    throw new UserError('this server is in no cluster', { hint: 'form one: krillmanager init' });
  }
  if (!readable) {
    throw new UserError('the volume with the configuration cannot be read here', {
      hint: 'see "krillmanager status"',
    });
  }
  return readAppliedText(settings, machine);
}
