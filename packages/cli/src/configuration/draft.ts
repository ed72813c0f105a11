import {
  type Configuration,
  type HostFiles,
  type NamedText,
  readableToAll,
  rootOnly,
  type Secret,
} from '@krillmanager/core';
import { runCommand } from '@krillmanager/host';

/** A configuration text that `init` applies instead of this server's file. It comes from the wizard or from `edit`. */
export interface Draft extends NamedText {
  /**
   * Only for an edit: the cluster's configuration that the draft is based on. It may have been written on another
   * server, so the files that it names need not be here.
   */
  readonly applied?: Configuration;
  /** A restore follows, so no service starts yet. */
  readonly awaitsData?: boolean;
  /** Files that the draft names, by their paths. They are saved with it. */
  readonly files?: ReadonlyMap<string, Secret>;
  /**
   * Asks once whether to go on, and saves the file when it is time.
   * @param isPlanned false: the cluster is as wanted, and only the file is left to change
   */
  readonly accept: (isPlanned: boolean) => Promise<void>;
}

/**
 * Writes a configuration file, all of it or nothing. An existing file with other content is kept under
 * a dated name.
 * @returns the name of the kept file; null if there was none, or the same
 */
export async function saveConfiguration(
  files: HostFiles,
  { name, text }: NamedText,
): Promise<string | null> {
  const current = await files.read(name, 'base64');
  if (current === Buffer.from(text).toString('base64')) return null;
  const stamp = new Date().toISOString().replaceAll(/[-:]|\..*/g, '');
  const backupName = `${name}.${stamp}`;
  if (current !== null) await files.write(backupName, current, rootOnly, 'base64');
  await files.write(name, text, readableToAll);
  return current === null ? null : backupName;
}

/** How a text differs from a file, as `diff -u` shows it. */
export async function differenceFrom(name: string, text: string): Promise<string> {
  const labels = [`--label=${name}`, '--label=new'];
  const argv = ['diff', '-u', ...labels, name, '-'] as const;
  return (await runCommand(argv, { input: text, accept: [1] })).stdout;
}
