import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { mebibyte, minuteMs } from '../packages/core/src/index.ts';
import { readNotification } from '../packages/krill-data/src/index.ts';
import { krillPathsBelow } from '../packages/supervisor/src/paths.ts';
import { PublisherGuard } from '../packages/supervisor/src/publishers/publisher-guard.ts';
import {
  settingsWith,
  startLocalKrill,
  useRealKrill,
} from '../packages/supervisor/src/testing/local-krill.ts';
import { OutsidePublisher } from '../packages/testkit/src/outside-publisher.ts';
import { waitUntil } from '../packages/testkit/src/until.ts';

/**
 * Lets a publisher grow in ten steps. After each, it prints Krill's peak memory without its rsync
 * tree, the cost of the supervisor's check, and what that reports with the default limits.
 * With TMPDIR=/dev/shm, Krill's rsync tree is as fast as in its container.
 *
 * Usage: node bench/growing-publisher.ts [OBJECTS [BYTES]]   (default: 100000 1800)
 */
const [objects = 100_000, bytes = 1800] = process.argv.slice(2).map(Number);

useRealKrill();
const dir = mkdtempSync(join(tmpdir(), 'growing-'));
const settings = settingsWith({});
const krill = await startLocalKrill(settings, dir);
try {
  const krillPaths = { ...krillPathsBelow(dir), data: krill.data, removed: join(dir, 'removed') };
  const given = {
    api: krill.api,
    log() {},
    paths: krillPaths,
    settings,
    delayMs: 0,
    can: { limitsObjects: false, keepsScratchLocal: false },
  };
  const guard = new PublisherGuard(given, new AbortController().signal);
  const customer = await OutsidePublisher.add(krill.socket, 'customer');
  for (let step = 1; step <= 10; step += 1) {
    const paths = Array.from({ length: objects / 10 }, (_, n) => `${step}/${n}.roa`);
    const before = await readNotification(krill.data);
    await customer.publish(Object.fromEntries(paths.map((path) => [path, bytes])));
    await waitUntil(async () => (await readNotification(krill.data)) !== before, '', 9 * minuteMs);
    const delay = monitorEventLoopDelay();
    const began = process.cpuUsage();
    delay.enable();
    await guard.poll();
    delay.disable();
    const { user, system } = process.cpuUsage(began);
    const status = readFileSync(`/proc/${krill.process.pid}/status`, 'utf8');
    console.log(
      `${step * paths.length} objects, ${Math.round((step * paths.length * bytes) / mebibyte)} MiB:`,
      `Krill ${Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024)} MiB,`,
      `check ${Math.round((user + system) / 1000)} ms of CPU,`,
      `longest stall ${Math.round(delay.max / 1e6)} ms`,
      guard.findings.faults.map(({ code }) => code),
    );
  }
} finally {
  await krill.stop();
  rmSync(dir, { recursive: true, force: true });
}
