import type { RepositoryVersion } from './repository-version.ts';

/** The first tag contains the session and the serial. The deltas after it are not needed. */
export function sessionAndSerial(notification: string): RepositoryVersion {
  const tag = /<notification\b[^>]*>/.exec(notification)?.[0] ?? '';
  const session = /\ssession_id="([0-9a-f-]{36})"/i.exec(tag)?.[1];
  const serial = /\sserial="(\d{1,15})"/.exec(tag)?.[1];
  if (session === undefined || serial === undefined) throw new Error('not a notification');
  return { session, serial: Number(serial) };
}

/** The snapshot that a notification names, below the directory of the repository; null without one. */
export const snapshotPath = (notification: string): string | null =>
  /<snapshot\s[^>]*uri="[^"]*\/([\w-]+\/\d+\/\w+\/snapshot\.xml)"/.exec(notification)?.[1] ?? null;
