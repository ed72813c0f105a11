/**
 * Measures the CPU time of krillsync and its children for a small serial in a registry's repository,
 * with a cluster's options. The floor is to copy and hash the snapshot.
 *
 * Usage: scripts/build --executable-only && node bench/small-serial.ts [PUBLISHERS]   (default: 3800)
 * KRILLSYNC names the program of another release.
 */
import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { roa } from '../packages/rrdp/src/testing/payload-objects.ts';
import { RrdpRepository } from '../packages/testkit/src/rrdp-repository.ts';

const publishers = Number(process.argv[2] ?? 3800);
const program =
  process.env['KRILLSYNC'] ?? fileURLToPath(new URL('../dist/krillsync', import.meta.url));
const rounds = 5;
const dir = fs.mkdtempSync('/var/tmp/small-serial-');
const repository = new RrdpRepository({ dir: join(dir, 'source'), keepDeltas: 50 });
const uri = (member: number, name: string) =>
  `rsync://repo.example.net/repo/member-${member}/0/${name}`;

/** As in real objects, keys and signatures are half of the bytes, and the rest is alike in all. */
const commonPart = randomBytes(850);
const padded = (content: Buffer = Buffer.of()) =>
  Buffer.concat([content, commonPart, randomBytes(850)]);

function renew(member: number): void {
  for (const name of ['key.mft', 'key.crl']) repository.publish(uri(member, name), padded());
}

for (let member = 0; member < publishers; member += 1) {
  renew(member);
  for (let n = 0; n < 7; n += 1)
    repository.publish(
      uri(member, `${n}.roa`),
      padded(roa({ as: member, prefixes: [`10.0.${n}.0/24`] })),
    );
}
repository.commit();

const daemon = spawn(
  program,
  [
    repository.notificationUri,
    `--source-uri-base=${repository.dir}`,
    `--state-dir=${dir}/state`,
    ...'--rsync-skip-bad --max-removal=20 --max-removal-least=10 --gzip --watch'.split(' '),
    // At this size, serials are further apart than trees.
    '--rsync-interval=0',
  ],
  { stdio: 'ignore' },
);

/** User and system time, of the daemon and of its children that have exited. */
function cpuSeconds(): number {
  const fields =
    fs.readFileSync(`/proc/${daemon.pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / 100;
}

const servedFiles = () => repository.paths.map((path) => join(dir, 'state/rrdp', path));

async function awaitCompressed(): Promise<void> {
  while (!servedFiles().every((file) => fs.existsSync(`${file}.gz`))) {
    if (daemon.exitCode !== null) throw new Error(`${program} has exited`);
    await sleep(200);
  }
}

async function measure(what: string, change: (member: number) => void): Promise<void> {
  const samples: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const before = cpuSeconds();
    change(Math.floor((round * publishers) / rounds));
    repository.commit();
    await awaitCompressed();
    samples.push(cpuSeconds() - before);
  }
  console.log(
    `${what}: ${samples
      .toSorted((a, b) => a - b)
      .map((each) => each.toFixed(2))
      .join(' ')} s`,
  );
}

try {
  await awaitCompressed();
  await measure('a renewal', renew);
  await measure('a withdrawn ROA', (member) => repository.withdraw(uri(member, '0.roa')));
  const [snapshot = ''] = servedFiles();
  const before = process.cpuUsage();
  fs.copyFileSync(snapshot, join(dir, 'copy'));
  const hash = createHash('sha256');
  for await (const chunk of fs.createReadStream(snapshot, { highWaterMark: 1 << 20 }))
    hash.update(chunk);
  const { user, system } = process.cpuUsage(before);
  const [size, compressed] = [snapshot, `${snapshot}.gz`].map((file) =>
    (fs.statSync(file).size / 1e6).toFixed(1),
  );
  const memory = /VmHWM:\s*(.*)/.exec(fs.readFileSync(`/proc/${daemon.pid}/status`, 'utf8'))?.[1];
  console.log(`floor: ${((user + system) / 1e6).toFixed(2)} s`);
  console.log(
    `snapshot ${size} MB, compressed ${compressed} MB; peak memory ${memory}; load ${loadavg()[0]}`,
  );
} finally {
  if (daemon.kill()) await once(daemon, 'exit');
  fs.rmSync(dir, { recursive: true });
}
