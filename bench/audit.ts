/**
 * Measures CPU time and memory of one audit, beside sha256sum over the same files. A real Krill makes one
 * CA. The audit gets it many times under other names, because each real ROA costs a key. rpki-client
 * judges each copy. It needs GNU time.
 *
 * Usage: node bench/audit.ts [CAS]   (100 or more; they have 10,000 ROAs together)
 */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, readFileSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { auditCas } from '../packages/audit/src/audit-cas.ts';
import { localShell } from '../packages/audit/src/testing/programs.ts';
import { repository, startTestBed } from '../packages/audit/src/testing/test-bed.ts';
import { eventually } from '../packages/testkit/src/until.ts';

const [first = '100', data = '', tree = '', file = ''] = process.argv.slice(2);

/** In a process of its own, as the agent runs it. */
async function auditOnce(): Promise<void> {
  const shell = { directory: '', run: async () => '' };
  const own = { uri: repository, tree, anchor: { uri: 'rsync://rsync.lab/ta/ta.cer', file } };
  const { directory, run } = localShell(`${data}-judged`);
  const validator = {
    directory,
    run: (script: string) => run(`env time -f %M -o ${data}-kib sh`, script),
  };
  const { cas, validatorMs } = await auditCas({
    data,
    own,
    shell,
    validator,
    hasHsm: false,
    lateMs: 0,
    now: Date.now,
  });
  rmSync(directory, { recursive: true });
  const valid = cas.reduce((sum, ca) => sum + ca.valid, 0);
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const seconds = ((userCPUTime + systemCPUTime) / 1e6).toFixed(1);
  console.log(
    `audit: ${valid} ROAs valid, ${seconds} s of processor time, ${Math.round(maxRSS / 1024)} MiB`,
  );
  const mebibytes = Math.round(Number(readFileSync(`${data}-kib`, 'utf8')) / 1024);
  console.log(`and rpki-client: ${(validatorMs / 1000).toFixed(1)} s, ${mebibytes} MiB`);
}

async function measure(count: number): Promise<void> {
  const roas = Math.ceil(10_000 / count);
  const bed = await startTestBed(1, roas);
  await eventually(
    () => bed.audit().catch(() => []),
    (cas) => cas.some(({ valid }) => valid === roas),
    600_000,
  );
  await bed.stop();
  for (let at = 1; at < count; at += 1) {
    cpSync(join(bed.data, 'cas/benchmark-0'), join(bed.data, `cas/copy-${at}`), {
      recursive: true,
    });
    cpSync(
      join(bed.data, 'ca_objects/benchmark-0.json'),
      join(bed.data, `ca_objects/copy-${at}.json`),
    );
  }
  console.log(`${count} CAs, load ${loadavg()[0]?.toFixed(1)}`);
  execFileSync(
    process.execPath,
    [import.meta.filename, 'once', bed.data, bed.published, bed.anchor.file],
    {
      stdio: 'inherit',
    },
  );
  const objects = globSync(join(bed.published, 'benchmark-0/0/*'));
  const files = [
    ...globSync(join(bed.data, '{cas/*,ca_objects}/*.json')),
    ...Array(count).fill(objects).flat(),
  ];
  const script =
    'TIMEFORMAT="sha256sum: %U s + %S s of processor time"; time xargs sha256sum >/dev/null';
  execFileSync('bash', ['-c', script], {
    input: files.join('\n'),
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  await bed.remove();
}

await (first === 'once' ? auditOnce() : measure(Number(first)));
