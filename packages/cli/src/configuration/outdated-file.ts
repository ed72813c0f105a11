import {
  decodeText,
  isSameJson,
  parseConfiguration,
  paths,
  readLastChange,
  readReplaced,
  serviceSettings,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';
import { driftedKeys } from '../status/configuration-drift.ts';
import { parseIfValid, readAppliedText } from './applied-text.ts';
import { currentSettings } from './current-settings.ts';
import { type Draft, saveConfiguration } from './draft.ts';
import { readConfiguration, stagingDirectory, surroundingsOf } from './read-configuration.ts';

/**
 * The applied configuration, if the settings have changed since anybody touched this server's file. Otherwise a bare `init`
 * would undo that change. The time decides, and not the text: to write an earlier text again is a wish to go back to it.
 */
export async function newerThanFile({
  machine,
  options,
  log,
}: Context): Promise<Draft | undefined> {
  const name = paths.configuration;
  const fileText = await machine.readFile(name).then(decodeText, () => null);
  if (fileText === null) return undefined;
  const { settings, readable } = await currentSettings(machine);
  if (settings === null || !readable) return undefined;
  // --use-lets-encrypt-staging is for one run. `init` itself reports a file that is not valid.
  const isTrial = 'directory' in settings.tls && settings.tls.directory === stagingDirectory;
  // The file undoes nothing that this run's flags or variables give again.
  const wanted = await readConfiguration(options, surroundingsOf(machine)).catch(() => null);
  const changingKeys = driftedKeys(wanted?.configuration ?? null, settings);
  const keys = (driftedKeys(parseIfValid(fileText), settings) ?? [])
    .filter((key) => changingKeys?.includes(key) ?? true)
    .filter((key) => !isTrial || key !== 'tls.directory');
  if (keys.length === 0 || !(await isOutdated(fileText, machine))) return undefined;
  const text = await readAppliedText(settings, machine);
  log(`! The settings have changed since ${name} was last written: ${keys.join(', ')}`);
  log(
    `  They stay, and the file gets them. To apply the file instead: krillmanager init --config=${name}`,
  );
  const accept = async (): Promise<void> => {
    const formerName = await saveConfiguration(machine.local, { name, text });
    if (formerName !== null) log(`The previous file is kept as ${formerName}`);
  };
  return { name, text, applied: parseConfiguration({ file: { name, text } }), accept };
}

async function isOutdated(
  text: string,
  { files, fileChangedAtMs }: Context['machine'],
): Promise<boolean> {
  const name = paths.configuration;
  const lastChange = await readLastChange(files);
  if (lastChange !== null) return (await fileChangedAtMs(name)) < lastChange.atMs;
  const written = serviceSettings(parseConfiguration({ file: { name, text } }));
  return (await readReplaced(files)).some((each) => isSameJson(each, written));
}
