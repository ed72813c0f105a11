import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { copyFile, link } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { refuse } from '@krillmanager/rrdp/source-error';
import type { Options } from '../command/options.ts';
import { errorCode, KrillsyncError, messageOf } from '../krillsync-error.ts';
import type { Candidate, Gate, Setup } from '../setup.ts';

/** Cron's PATH lacks the sbin directories, where some systems have rpki-client. */
export function childEnv(): NodeJS.ProcessEnv {
  const { PATH = '/usr/bin:/bin' } = process.env;
  return { ...process.env, PATH: `${PATH}:/usr/local/sbin:/usr/sbin` };
}

const scriptMaxMs = 10 * 60_000;
/** How long to wait for the rest of a script's output after its end. */
const graceMs = 1000;

/**
 * Runs the operator's scripts in the same way as krill-sync: without arguments, and each one even
 * if another fails. A failure is only logged unless `talRejectInvalid` is set. Environment variables
 * describe the candidate.
 */
export function scriptsGate({ preValidate = [], talRejectInvalid }: Options): Gate {
  return async (setup, candidate) => {
    const { session, serial } = candidate.files.notification;
    const failures: string[] = [];
    await withStagedFiles(setup, candidate, async () => {
      for (const script of preValidate) {
        const why = await runScript(script, setup, candidate);
        if (why === undefined) continue;
        failures.push(`${script} fails for session ${session} serial ${serial}: ${why}`);
      }
    });
    if (failures.length > 0 && talRejectInvalid) throw refuse(failures.join('; '));
    for (const failure of failures) setup.log.error(failure);
  };
}

/** @returns why a script has failed; undefined if it succeeded. */
function runScript(script: string, { stop }: Setup, { files, treePath }: Candidate) {
  const { session, serial, snapshot } = files.notification;
  const env = {
    ...childEnv(),
    KRILLSYNC_SESSION: session,
    KRILLSYNC_SERIAL: String(serial),
    KRILLSYNC_SNAPSHOT: files.pathOf(snapshot),
    KRILLSYNC_TREE: treePath ?? '',
  };
  return new Promise((resolve, reject) => {
    const child = spawn(script, [], {
      env,
      timeout: scriptMaxMs,
      signal: stop,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const lastLines = [lastLine(child.stderr), lastLine(child.stdout)];
    child.on('error', (cause) => {
      const why = missingInterpreter(script, cause) ?? messageOf(cause);
      reject(new KrillsyncError('local', `cannot run ${script}: ${why}`, { cause }));
    });
    child.on('exit', () => void closeOutputs(child));
    child.on('close', (code, signal) => {
      if (code === 0) return resolve(undefined);
      const exitText = code === null ? `it was killed by ${signal}` : `it exited with ${code}`;
      const line = lastLines.map((last) => last()).find((last) => last !== '') ?? exitText;
      resolve(line.slice(0, 500));
    });
  });
}

/** If the interpreter is missing, e.g. because of a Windows line end, the system reports that the script is missing. */
function missingInterpreter(script: string, cause: unknown): string | undefined {
  if (errorCode(cause) !== 'ENOENT' || !existsSync(script)) return undefined;
  const [line = ''] = readFileSync(script, 'latin1').split('\n');
  if (!line.startsWith('#!')) return undefined;
  return `there is no program as its first line names it: ${JSON.stringify(line)}`;
}

/** A background process of the script may keep its output open, so we close it. */
async function closeOutputs({ stdout, stderr }: ChildProcessByStdio<null, Readable, Readable>) {
  await sleep(graceMs, undefined, { ref: false });
  for (const output of [stdout, stderr]) output.destroy();
}

/** Keeps only the end of the output, however long it is. */
function lastLine(output: Readable): () => string {
  let tail = '';
  output.on('data', (chunk: Buffer) => {
    tail = (tail + chunk.toString('utf8')).slice(-2000);
  });
  return () => tail.trim().split('\n').at(-1) ?? '';
}

/** A name below the state directory. Scripts for krill-sync expect the files there. */
const directoryName = 'pre-validate-staging';

/** While `use` runs, offers the notification, snapshot and new deltas at their URIs' paths. */
async function withStagedFiles<T>(
  { stateDir, notification }: Setup,
  { files: version, bytes }: Candidate,
  use: () => Promise<T>,
): Promise<T> {
  const dir = join(stateDir, directoryName);
  const { snapshot } = version.notification;
  const files = new Map(version.staged.map(({ path, at }) => [path, at]));
  // The snapshot is not staged but placed if an earlier run was killed late.
  files.set(snapshot.path, version.pathOf(snapshot));
  rmSync(dir, { recursive: true, force: true });
  try {
    mkdirSync(dir);
    writeFileSync(join(dir, notification.fileName), bytes);
    for (const [path, at] of files) {
      const to = join(dir, path);
      mkdirSync(dirname(to), { recursive: true });
      // The state directory may be in another file system.
      await link(at, to).catch(() => copyFile(at, to));
    }
    return await use();
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
