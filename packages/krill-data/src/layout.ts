/** The directories of Krill 0.16 below its data directory. */
export const layout = {
  /** One directory for each CA, with its commands and a snapshot. */
  cas: 'cas',
  /** One file for each CA, with all that it publishes. */
  caObjects: 'ca_objects',
  keys: 'keys',
  signers: 'signers',
  properties: 'properties/main',
  /** The publishers of Krill's own repository. */
  publishers: 'pubd/0',
  /** The content of Krill's own repository. */
  repository: 'pubd_objects/0',
  /** A test bed's trust anchor. */
  anchorProxy: 'ta_proxy',
  anchorSigner: 'ta_signer/ta',
  tasks: 'tasks',
  pendingTasks: 'tasks/pending',
  runningTasks: 'tasks/running',
  /** When each CA last reached its parents and its repository. */
  contacts: 'status',
  /** One directory for each store, and below it one for each entity. */
  locks: '.locks',
  temporary: '.tmp',
  /** What Krill has published. krillsync reads it. */
  rrdp: 'repo/rrdp',
} as const;

/** Krill or `init` recreates these directories. They are no part of a backup. */
export const recreatedDirectories: readonly string[] = ['.locks', '.tmp', 'repo', 'ssl', 'status'];

/** Krill keeps here what it has replaced at an upgrade. It is a pattern for find(1). */
export const replacedAtUpgrade = 'archive_*';

/** Whether a path belongs to Krill's state. A plain Krill may keep other files beside it. */
export const isState = (path: string): boolean =>
  /^(?:cas|ca_objects|keys|properties|pubd|pubd_objects|signers|ta_\w+|tasks)(?:\/|$)/.test(path);

/** Whether a restore needs this file. A plain Krill may have its configuration and log at the top. */
export function isRestored(file: string): boolean {
  const [top = '', ...below] = file.split('/');
  // The key of the logins would make the tokens of removed users valid again. Krill makes a new one.
  return (
    below.length > 0 &&
    top !== 'login_sessions' &&
    !recreatedDirectories.includes(top) &&
    !top.startsWith('archive_')
  );
}

/** Krill never changes these files: commands, changes of its repository, and tasks. */
export const isWrittenOnce = (name: string): boolean =>
  /^(?:(?:command|wal)-\d+\.json|\d{13}-.+)$/.test(name);
