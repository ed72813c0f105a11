import { mkdir, readdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import {
  field,
  hourMs,
  type LogSettings,
  loadRecord,
  mebibyte,
  type ProxySettings,
  paths,
  type RecordOf,
  recordOf,
  rootOnly,
} from '@krillmanager/core';
import { below, hostFiles, orWhenMissing, rclone, withoutLinks } from '@krillmanager/host';
import { lastUploadFields, uploadRecord } from './last-upload.ts';
import { packLogs, removeUnrecorded } from './pack-logs.ts';

/** The most that is packed for one upload. The rest waits in the logs, and needs no more disk. */
const batchBytes = 64 * mebibyte;

type State = RecordOf<typeof stateSchema>;
const stateSchema = recordOf(() => ({
  next: field.number,
  packed: field.map(field.number),
  ...lastUploadFields(),
  /** When Krill's messages were last copied, milliseconds since the epoch. */
  messagesAtMs: field.orUnknown(field.number),
}));

const defaultSetup = {
  accessLogs: paths.accessLogs as string,
  messages: paths.messages as string,
  upload: paths.upload as string,
  host: hostname(),
  now: Date.now,
};

type Settings = Pick<LogSettings, 'format' | 'keepDays'> & {
  readonly remote: string;
  readonly proxy?: ProxySettings;
};

/** Uploads what is new in the access logs, and Krill's messages once an hour. */
export async function uploadLogs(settings: Settings, setup = defaultSetup): Promise<void> {
  const { accessLogs: from, upload, host, now } = setup;
  const [outbox, recordFile] = [join(upload, 'ready'), uploadRecord(upload)];
  const files = hostFiles();
  const storedState = await loadRecord(files, recordFile, stateSchema);
  let state = storedState ?? { next: now(), packed: {} };
  const save = async (change: Partial<State>): Promise<void> => {
    state = { ...state, ...change };
    await files.write(recordFile, JSON.stringify(state), rootOnly);
  };
  const move = async (): Promise<void> => {
    if ((await orWhenMissing([], readdir(outbox))).length === 0) return;
    // It lists the remote first. So if the remote is unreachable, it does not try each file.
    await rclone(['move', outbox, settings.remote], settings);
    // Only empty directories are left.
    await rm(outbox, { recursive: true });
    await save({ uploaded: { remote: settings.remote, atMs: now() } });
  };

  await mkdir(upload, { recursive: true, mode: 0o700 });
  try {
    // The next run has to know the number of the first file, too.
    if (state !== storedState) await save({});
    await removeUnrecorded(outbox, state);
    // What an earlier run could not upload.
    await move();
    for (let bytes = batchBytes; bytes >= batchBytes;) {
      const { format } = settings;
      bytes = await packLogs({ from, to: outbox, host, format, now, state, save }, batchBytes);
      await move();
    }
    const startedAtMs = now();
    const sinceMs = startedAtMs - (state.messagesAtMs ?? 0);
    if (sinceMs < hourMs) return;
    await copyMessages(setup.messages, settings, sinceMs);
    await save({ messagesAtMs: startedAtMs });
  } catch (error) {
    // The first failure is the one to report.
    await deleteMessages(setup.messages, settings.keepDays).catch(() => undefined);
    throw error;
  }
}

/** Krill may still write to files of the last minute. They are copied the next time. */
const unfinishedSeconds = 60;
/** How long copied messages stay. */
const copiedDays = 2;

/** Copies the messages of this time. Then it deletes those of more than two days ago. */
async function copyMessages(
  messages: string,
  { remote, proxy }: Settings,
  sinceMs: number,
): Promise<void> {
  if ((await orWhenMissing([], readdir(messages))).length === 0) return;
  const maxAgeSeconds = Math.ceil(sinceMs / 1000) + 2 * unfinishedSeconds;
  const ages = [`--min-age=${unfinishedSeconds}s`, `--max-age=${maxAgeSeconds}s`];
  await withoutLinks(messages, (view) =>
    rclone(['copy', '--no-traverse', ...ages, view, below(remote, 'rfc_trail')], { proxy }),
  );
  await deleteMessages(messages, copiedDays);
}

const deleteMessages = (messages: string, days: number): Promise<unknown> =>
  withoutLinks(messages, (view) => rclone(['delete', `--min-age=${days}d`, view]));
