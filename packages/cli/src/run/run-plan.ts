import { type HostFiles, paths, rootOnly } from '@krillmanager/core';
import {
  type Desired,
  type Execution,
  execute,
  type Plan,
  type StepEvent,
} from '@krillmanager/plan';
import { secretsFile } from '@krillmanager/restore/bring-settings';
import { saveRoas } from '@krillmanager/restore/save-roas';
import { saveConfiguration } from '../configuration/draft.ts';
import { progressView } from '../render/progress.ts';
import type { Context } from './context.ts';
import type { ClusterLock } from './take-lock.ts';

/**
 * Writes events to a log, and to standard error for people. Programs get them on standard output,
 * one JSON object per line.
 */
export async function runPlan(
  context: Context,
  plan: Plan,
  lock: ClusterLock,
  given: Pick<Execution, 'desired' | 'joinSecrets' | 'warn'>,
) {
  const { machine, options, log: logLine } = context;
  const log = machine.openLog();
  const view = options.json ? null : progressView(machine.stderr);
  const emit = (event: StepEvent): void => {
    log.write(event);
    if (view === null) context.print(event, '');
    else view.show(event);
  };
  let isInterrupted = false;
  const stopListening = machine.onInterrupt(() => {
    isInterrupted = true;
  });
  try {
    await execute(plan, {
      ports: {
        ...machine,
        mount: lock.mount,
        saveRoas: (restored, tell) => saveRoas(machine, restored, tell),
        saveConfiguration: (desired) => saveBroughtSettings(machine.local, desired),
      },
      ...given,
      emit,
      interrupted: () => isInterrupted,
      ready: lock.renew,
    }).finally(() => view?.end());
  } catch (error) {
    logLine(`  details: ${log.file}`);
    throw error;
  } finally {
    stopListening();
  }
}

/** The operator's files get the settings of a krill.conf. A server without a configuration gets none. */
async function saveBroughtSettings(
  local: HostFiles,
  { configuration, krillSecrets }: Pick<Desired, 'configuration' | 'krillSecrets'>,
): Promise<void> {
  const name = paths.configuration;
  if (krillSecrets) await local.write(secretsFile, krillSecrets.reveal(), rootOnly);
  if (configuration && (await local.read(name)) !== null)
    await saveConfiguration(local, { name, text: configuration.reveal() });
}
