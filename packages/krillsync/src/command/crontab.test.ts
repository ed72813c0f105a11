import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { RrdpRepository } from '@krillmanager/testkit';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

const dir = temporaryDirectory();
const program = join(dir, 'krill-sync');
const source = join(dir, 'source');

beforeAll(() => {
  new RrdpRepository({ dir: source }).publish('rsync://repo.example.net/repo/a.roa', 'a').commit();
  const main = join(import.meta.dirname, '../../../cli/src/main.ts');
  // Without a built executable, there is nothing to link to. Only the program's name matters here.
  writeFileSync(program, `#!/bin/bash\nexec -a krill-sync ${process.execPath} ${main} "$@"\n`);
  chmodSync(program, 0o755);
});

test.each(['', '--pre-validate /bin/true --tal-reject-invalid', '--offline-validation'])(
  "a crontab line of krill-sync's works unchanged, with cron's environment: %s",
  (more) => {
    const uri = 'https://rrdp.example.net/rrdp/notification.xml';
    const state = mkdtempSync(join(dir, 'state-'));
    const line = `${program} ${uri} --source_uri_base ${source}/ -s ${state} --rrdp-max-deltas 50 -q ${more}`;
    const cron = ['-i', 'PATH=/usr/bin:/bin', 'HOME=/root', 'SHELL=/bin/sh', 'sh', '-c', line];
    expect(execFileSync('env', cron, { encoding: 'utf8' })).toBe('');
    expect(existsSync(join(state, 'rrdp/notification.xml'))).toBe(true);
    expect(existsSync(join(state, 'rsync/current/a.roa'))).toBe(true);
  },
);
