import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { isHeld } from '../checks/hold-files.ts';
import type { Validity } from '../checks/validity.ts';
import { type ErrorKind, KrillsyncError, messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { treesIn } from '../tree/rsync-directory.ts';
import type { UpdateResult } from '../update/apply-update.ts';
import type { Compressor } from './compress.ts';

/** The daemon's metrics in Prometheus' text format. Times are seconds since 1970. */
export function daemonMetrics(setup: Setup, compressor: Compressor | undefined) {
  const { stateDir, rsync, barrier } = setup;
  const failures = { source: 0, local: 0 };
  let [updates, snapshots, bytes, seconds] = [0, 0, 0, 0];
  let [successAt, changeAt, seenAt] = [0, 0, 0];
  let delaySeconds: number | undefined;
  let validity: Validity | undefined;
  let lastResult: UpdateResult | undefined;
  const now = (): number => setup.now() / 1000;
  return {
    validityFound(newValidity: Validity | undefined): void {
      validity = newValidity;
    },
    seen(): void {
      seenAt = now();
    },
    updated(result: UpdateResult, durationSeconds: number): void {
      lastResult = result;
      successAt = now();
      if (result.result === 'unchanged') return;
      updates += 1;
      if (result.tree === 'snapshot') snapshots += 1;
      bytes += result.bytes;
      seconds = durationSeconds;
      delaySeconds = result.delaySeconds ?? undefined;
      changeAt = now();
    },
    failed(fault: ErrorKind): void {
      if (fault !== 'usage') failures[fault] += 1;
    },
    text(): string {
      const { serial, rsyncSerial, objects, deltas, shortage } = lastResult ?? {};
      const compression = compressor?.counts;
      const barrierReport = barrier.report?.();
      const trees = rsync ? treesIn(rsync.dir).length : 0;
      // Without a value, a metric is left out. Manifests are read only in a tree.
      const metrics: readonly Metric[] = [
        ['serial', 'Serial that RRDP clients are offered.', serial ?? 0],
        ['rsync_serial', 'Serial that rsync clients are offered.', rsyncSerial ?? 0],
        ['objects', 'Objects in the rsync tree.', objects ?? 0],
        ['deltas', 'Deltas that the notification names.', deltas ?? 0],
        ['updates_total', 'Updates that changed what is served.', updates],
        ['snapshot_trees_total', 'Trees made without deltas.', snapshots],
        ['fetched_bytes_total', 'Bytes of snapshots and deltas.', bytes],
        ['update_duration_seconds', 'Length of the last update.', seconds],
        [
          'publication_delay_seconds',
          'From the source until the last update was served.',
          delaySeconds,
        ],
        ['last_change_timestamp_seconds', 'Last update.', changeAt],
        ['last_success_timestamp_seconds', 'Last check without error.', successAt],
        ['source_seen_timestamp_seconds', 'Last answer of the source.', seenAt],
        ['valid_until_timestamp_seconds', 'Earliest nextUpdate to come.', validity?.until],
        ['expired_manifests', 'Manifests whose nextUpdate has passed.', validity?.expired],
        ['compressed_files_total', 'Compressed copies made.', compression?.files],
        ['compressed_bytes_total', 'Bytes of compressed copies.', compression?.bytes],
        ['compression_seconds_total', 'Time spent on compression.', compression?.seconds],
        ['barrier_peers', 'Other nodes that run.', barrierReport?.peers],
        ['barrier_alone_total', 'Published while a running node lacked it.', barrierReport?.alone],
        ['barrier_superseded_total', 'Dropped for a newer version.', barrierReport?.superseded],
        ['barrier_wait_seconds', 'Wait of the last version.', barrierReport?.waited],
        ['held', '1 while an update waits for --accept.', Number(isHeld(stateDir))],
        ['short_of_room', '1 while old files are removed early.', Number(Boolean(shortage))],
        ['trees', 'rsync trees on disk.', trees],
      ];
      const failureLines = Object.entries(failures).map(
        ([fault, count]) => `krillsync_failures_total{fault="${fault}"} ${count}\n`,
      );
      const help = headOf('failures_total', 'Updates that failed, by where the fault was.');
      return [...metrics.map(textOf), help, ...failureLines].join('');
    },
  };
}

type Metric = readonly [name: string, help: string, value: number | undefined];

const textOf = ([name, help, value]: Metric): string =>
  value === undefined ? '' : `${headOf(name, help)}krillsync_${name} ${value}\n`;

const headOf = (name: string, help: string): string =>
  `# HELP krillsync_${name} ${help}
# TYPE krillsync_${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}
`;

/** @throws KrillsyncError (local) if it cannot listen at this address. */
export async function serveMetrics(
  { host, port }: { readonly host: string; readonly port: number },
  text: () => string,
): Promise<Server> {
  const server = createServer({ requestTimeout: 10_000 }, (request, response) => {
    const isKnown = request.url === '/metrics' && ['GET', 'HEAD'].includes(request.method ?? '');
    response.statusCode = isKnown ? 200 : 404;
    response.setHeader('content-type', 'text/plain; version=0.0.4; charset=utf-8');
    response.end(isKnown ? text() : 'see /metrics\n');
  });
  server.maxConnections = 20;
  try {
    server.listen(port, host);
    await once(server, 'listening');
  } catch (cause) {
    const message = `cannot serve metrics at ${host}:${port}: ${messageOf(cause)}`;
    throw new KrillsyncError('local', message, { cause });
  }
  return server;
}
