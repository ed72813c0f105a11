import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hourMs } from '@krillmanager/core';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { type Audited, auditCas } from '../audit-cas.ts';

export const repository = 'rsync://rsync.lab/repo/';

/** Then rsyncd and rpki-client change to other users. */
const isRoot = process.getuid?.() === 0;

const daemonWith = (configuration: string): string =>
  `rsync --server --daemon --config=${configuration} .`;

/** A real Krill with a trust anchor, and what it publishes as a directory. */
export async function startTestBed(cas: number, roas: number) {
  useRealKrill();
  const dir = mkdtempSync('/tmp/audit-');
  const settings = settingsWith({ cas, roas });
  let krill = await startLocalKrill(settings, dir);
  const { data } = krill;
  const published = join(data, 'repo/rsync/current');
  let copies = 0;
  const newDirectory = (): string => join(dir, `copy-${copies++}`);

  const copyOf = (from: string): string => {
    const to = newDirectory();
    cpSync(from, to, { recursive: true });
    return to;
  };

  /** The real rsync, with a daemon on a pipe. @param tree null: the server does not answer */
  const shellFor = (tree: string | null): Audited['shell'] => {
    const directory = newDirectory();
    writeFileSync(
      `${directory}.conf`,
      `use chroot = no\n${isRoot ? 'uid = 0' : ''}\n[repo]\npath = ${tree}\n`,
    );
    const daemon = daemonWith(`${directory}.conf`);
    const env = { ...process.env, LC_ALL: 'C', RSYNC_CONNECT_PROG: tree ? daemon : 'false' };
    const run = async (script: string, input: string) =>
      execFileSync('sh', ['-c', script], { cwd: directory, input, env, encoding: 'utf8' });
    return { directory, run };
  };

  return {
    data,
    published,
    copyOf,
    shellFor,
    krillc: (line: string, ...more: string[]) => krill.krillc(...line.split(' '), ...more),
    audit: async (given: Partial<Audited> = {}) => {
      const own = { uri: repository, tree: published };
      const usual = { data, own, shell: shellFor(null), hasHsm: false, lateMs: 4 * hourMs };
      return (await auditCas({ ...usual, now: Date.now, ...given })).cas;
    },
    /** What rpki-client takes from a tree, as the audit writes ROAs. */
    validate: (tree: string): readonly string[] => validate(tree, anchorOf(), newDirectory()),
    stop: () => krill.stop(),
    start: async () => {
      krill = await startLocalKrill(settings, dir);
    },
    remove: async () => {
      await krill.stop();
      rmSync(dir, { recursive: true, force: true });
    },
  };

  function anchorOf() {
    return { tal: krill.anchorFile('ta.tal'), certificate: krill.anchorFile('ta.cer') };
  }
}

function validate(tree: string, anchor: { tal: Buffer; certificate: Buffer }, at: string) {
  for (const each of ['cache', 'out', 'ta']) mkdirSync(join(at, each), { recursive: true });
  cpSync(tree, join(at, 'repo'), { recursive: true });
  writeFileSync(join(at, 'ta/ta.cer'), anchor.certificate);
  writeFileSync(join(at, 'test.tal'), anchor.tal.toString().replace(/^https:.*\n/m, ''));
  const modules = ['repo', 'ta'].map((name) => `[${name}]\npath = ${at}/${name}\n`);
  writeFileSync(join(at, 'rsyncd.conf'), `use chroot = no\n${modules.join('')}`);
  if (isRoot) execFileSync('sh', ['-c', 'chmod 755 ..; chown -R _rpki-client .'], { cwd: at });
  const argv = ['-R', '-c', '-t', `${at}/test.tal`, '-d', `${at}/cache`, `${at}/out`];
  const env = { ...process.env, RSYNC_CONNECT_PROG: daemonWith(`${at}/rsyncd.conf`) };
  execFileSync('rpki-client', argv, { env, stdio: 'pipe' });
  const [, ...rows] = readFileSync(join(at, 'out/csv'), 'utf8').trim().split('\n');
  return rows.map((row) => {
    const [as = '', prefix = '', longest] = row.split(',');
    return `${prefix}${prefix.endsWith(`/${longest}`) ? '' : `-${longest}`} => ${as.slice(2)}`;
  });
}
