/**
 * Measures what a parent's large manifest costs one audit. A real Krill is the RIR of a second one,
 * and its manifest is signed again with more entries. rsync runs over a pipe. It needs GNU time.
 *
 * Usage: node bench/audit-parent.ts [ENTRIES...]   (default: 0 30000 300000)
 */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { auditCas } from '../packages/audit/src/audit-cas.ts';
import { forgeManifest, otherChildren } from '../packages/audit/src/testing/forge-manifest.ts';
import { localShell, rsyncShell } from '../packages/audit/src/testing/programs.ts';
import { repository } from '../packages/audit/src/testing/test-bed.ts';
import { startTwoKrills } from '../packages/audit/src/testing/two-krills.ts';
import { hashOf } from '../packages/audit/src/validate/publication-point.ts';
import { eventually } from '../packages/testkit/src/until.ts';

const [first, data = '', tree = '', rir = '', anchors = ''] = process.argv.slice(2);

/** In a process of its own, as the agent runs it. */
async function auditOnce(): Promise<void> {
  const { directory, run } = localShell(`${rir}-judged`);
  const { cas, validatorMs } = await auditCas({
    data,
    own: { uri: repository, tree },
    shell: rsyncShell(`${rir}-fetched`, { 'rir.lab': { repo: rir, ta: anchors } }),
    validator: { directory, run: (script) => run(`env time -f %M -o ${rir}-kib sh`, script) },
    hasHsm: false,
    lateMs: 0,
    now: Date.now,
  });
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const seconds = ((userCPUTime + systemCPUTime) / 1e6).toFixed(1);
  const validatorKib = Number(readFileSync(`${rir}-kib`, 'utf8'));
  const [ca] = cas;
  console.log(`  ${ca?.reasons[0]?.why ?? ca?.unchecked ?? `${ca?.valid} ROA valid`}`);
  console.log(`  audit: ${seconds} s of CPU time, ${Math.round(maxRSS / 1024)} MiB`);
  console.log(
    `  rpki-client: ${(validatorMs / 1000).toFixed(1)} s, ${Math.round(validatorKib / 1024)} MiB`,
  );
}

async function measure(entryCounts: readonly number[]): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const dir = mkdtempSync(join(tmpdir(), 'audit-parent-'));
  cleanup.defer(() => rmSync(dir, { recursive: true, force: true }));
  const rrdp = { rir: 'https://rir.lab/rrdp/', ours: 'https://rrdp.lab/rrdp/' };
  const krills = await startTwoKrills(dir, rrdp, cleanup);
  const { ours } = krills;
  krills.addCa('top', 'testbed', '--ipv4 10.0.0.0/16');
  const addRoa = async () => ours.run('roas update --ca top --add', '10.0.0.0/24 => 64496');
  await eventually(addRoa, () => true, 120_000);
  await krills.settle();
  for (const count of entryCounts) {
    const copy = join(dir, `rir-${count}`);
    cpSync(krills.rir.tree, copy, { recursive: true });
    const [manifest = ''] = globSync(join(copy, 'testbed/0/*.mft'));
    forgeManifest(manifest, krills.rir.data, {
      editFiles: (files) => {
        for (const { name, content } of otherChildren(count)) files.set(name, hashOf(content));
      },
    });
    const megabytes = (statSync(manifest).size / 1e6).toFixed(1);
    console.log(`${count} more entries, ${megabytes} MB, load ${loadavg()[0]?.toFixed(1)}`);
    const argv = [import.meta.filename, 'once', ours.data, ours.tree, copy, krills.anchors];
    execFileSync(process.execPath, argv, { stdio: 'inherit' });
  }
}

const entryCounts = first === undefined ? [0, 30_000, 300_000] : process.argv.slice(2).map(Number);
await (first === 'once' ? auditOnce() : measure(entryCounts));
