import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hourMs } from '@krillmanager/core';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '@krillmanager/supervisor/testing/local-krill';
import { type AuditInput, auditCas } from '../audit-cas.ts';
import { fullRun, localShell, rsyncShell } from './programs.ts';

export const repository = 'rsync://rsync.lab/repo/';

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

  const anchors = saveAnchor(krill, join(dir, 'ta'));
  const anchor = { uri: 'rsync://rsync.lab/ta/ta.cer', file: join(anchors, 'ta.cer') };
  const servers = (tree: string) => ({ 'rsync.lab': { repo: tree, ta: anchors } });

  /** @param tree null: the server does not answer */
  const shellFor = (tree: string | null) => rsyncShell(newDirectory(), tree ? servers(tree) : {});

  return {
    data,
    published,
    anchor,
    copyOf,
    shellFor,
    krillc: (line: string, ...more: string[]) => krill.krillc(...line.split(' '), ...more),
    audit: async (overrides: Partial<AuditInput> = {}) => {
      const own = { uri: repository, tree: published, anchor };
      const defaults = { data, own, shell: shellFor(null), hasHsm: false, lateMs: 4 * hourMs };
      return (
        await auditCas({
          ...defaults,
          validator: localShell(newDirectory()),
          now: Date.now,
          ...overrides,
        })
      ).cas;
    },
    /** What rpki-client takes from a tree, as the audit writes it. */
    validate: (tree: string): readonly string[] =>
      fullRun(newDirectory(), servers(tree), join(anchors, 'ta.tal')),
    stop: () => krill.stop(),
    start: async () => {
      krill = await startLocalKrill(settings, dir);
    },
    remove: async () => {
      await krill.stop();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

/** Writes the trust anchor, and a TAL that leads to it by rsync. @returns the directory */
export function saveAnchor(
  krill: Pick<Awaited<ReturnType<typeof startLocalKrill>>, 'anchorFile'>,
  to: string,
): string {
  mkdirSync(to);
  writeFileSync(join(to, 'ta.cer'), krill.anchorFile('ta.cer'));
  writeFileSync(
    join(to, 'ta.tal'),
    krill
      .anchorFile('ta.tal')
      .toString()
      .replace(/^https:.*\n/m, ''),
  );
  return to;
}
