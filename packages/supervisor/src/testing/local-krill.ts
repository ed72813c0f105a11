import { execFileSync } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterSettings, defaultsVersion, minuteMs, usualSettings } from '@krillmanager/core';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { readPending, readRunningTasks } from '@krillmanager/krill-data';
import { quickKeys } from '@krillmanager/testkit/quick-keys/quick-keys';
import { waitUntil } from '@krillmanager/testkit/until';
import { stringify } from 'smol-toml';
import { awaitAnswer } from '../initialise.ts';
import { krillEnvironment, krillKeys } from '../krill/krill-configuration.ts';
import { startKrill } from '../krill/krill-process.ts';
import { krillBuild } from './krill-build.ts';

/** Puts the real Krill into this process's PATH. Its keys are good for tests only. */
export function useRealKrill(which?: 'unpatched'): void {
  const { programs, environment } = krillBuild(which);
  Object.assign(process.env, environment);
  process.env['PATH'] = `${programs}:${process.env['PATH']}`;
  process.env['LD_PRELOAD'] = quickKeys();
}

/** The settings of a new cluster. Its Krill asks for a dump only if the caller says so. */
export const settingsWith = (krill: Partial<ClusterSettings['krill']>): ClusterSettings => ({
  ...usualSettings,
  defaultsVersion,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'testbed', cas: 1, roas: 1, bgp: false, ...krill } as ClusterSettings['krill'],
  release: 'r1',
  nodes: [],
});

/** Waits until no task runs or is due. */
export function awaitIdle(data: string): Promise<void> {
  // A task is in neither directory while it moves, and Krill puts some off by a second.
  const isIdle = async (): Promise<boolean> => {
    for (let polls = 0; polls < 3; polls++, await sleep(50)) {
      const tasks = [...(await readPending(data)), ...(await readRunningTasks(data))];
      if (tasks.some(({ dueMs }) => dueMs < Date.now() + 2000)) return false;
    }
    return true;
  };
  return waitUntil(isIdle, 'an idle Krill', 6 * minuteMs);
}

/**
 * Starts a real Krill with the supervisor's configuration. It answers on its socket only.
 * @param more keys of krill.conf
 */
export async function startLocalKrill(settings: ClusterSettings, dir: string, more: object = {}) {
  const paths = { data: join(dir, 'data'), socket: join(dir, 'sock'), pid: join(dir, 'pid') };
  const keys = krillKeys(settings, {
    paths,
    adminToken: 't',
    secrets: {},
    secondsBetweenSerials: 0,
  });
  const users = Object(keys['unix_users']);
  const unix_users = { ...users, [userInfo().username]: users.root };
  await mkdir(paths.data, { recursive: true });
  // A Krill that was killed may have left it, and the next one would never replace its rsync tree. A container has a new tmpfs there.
  await rm(join(paths.data, 'repo/rsync/old'), { recursive: true, force: true });
  await writeFile(
    join(dir, 'krill.conf'),
    stringify({ ...keys, unix_users, ip: '127.0.0.1', port: 0, ...more }),
  );
  const log: string[] = [];
  const environment = {
    ...krillEnvironment(settings),
    // No supervisor would end the wait.
    KRILL_REVOCATION_WAIT_SECONDS: '0',
    ...settings.krill.environment,
  };
  const krill = startKrill(join(dir, 'krill.conf'), {
    environment,
    onLine: (line) => log.push(line),
  });
  const api = krillApi(overSocket(paths.socket));
  await awaitAnswer(api.health, AbortSignal.timeout(120_000)).catch((cause: unknown) => {
    krill.kill();
    throw new Error(`Krill does not answer. Its log ends:\n${log.slice(-10).join('\n')}`, {
      cause,
    });
  });
  const env = { ...process.env, KRILL_CLI_SERVER: `unix://${paths.socket}` };
  return {
    ...paths,
    api,
    log,
    process: krill,
    krillc: (...argv: string[]) =>
      execFileSync('krillc', argv, { env, encoding: 'utf8', stdio: 'pipe' }),
    /** A file of a test bed's trust anchor. */
    anchorFile: (name: 'ta.tal' | 'ta.cer'): Buffer =>
      execFileSync('curl', ['-sf', '--unix-socket', paths.socket, `http://localhost/ta/${name}`]),
    stop: () => {
      krill.kill();
      return krill.ended;
    },
  };
}
