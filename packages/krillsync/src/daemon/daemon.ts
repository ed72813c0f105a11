import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { pino } from 'pino';
import { peerBarrier } from '../barrier/create-barrier.ts';
import { createSetup, pollMsOf } from '../command/create-setup.ts';
import type { KrillsyncIo } from '../command/define-options.ts';
import { type Level, type Log, levelOf, type TextOutput } from '../command/log.ts';
import type { Options } from '../command/options.ts';
import { makeDirectories } from '../durable.ts';
import { threadLimits } from '../limits.ts';
import { ThreadPool } from '../tree/thread-pool.ts';
import { Compressor } from './compress.ts';
import { daemonMetrics, serveMetrics } from './metrics.ts';
import { watch } from './watch.ts';

/** Runs `--watch` until SIGTERM, SIGINT or `io.stop`. SIGHUP starts a complete check at once. */
export async function daemon(options: Options, io: KrillsyncIo): Promise<number> {
  // A daemon logs each version that it serves, so its default level is one higher.
  const log = jsonLog(io.stderr, levelOf(options.verbosity + 1));
  // If these directories cannot be made, the start fails. Later errors do not stop the daemon.
  makeDirectories(options.rrdpDir);
  if (!options.rsyncDisable) makeDirectories(options.rsyncDir);
  const barrier = options.barrier && peerBarrier(options.barrier, options.stateDir, log);
  const stop = io.stop ?? stopOnSignal();
  const setup = {
    ...(await createSetup(options, io.version, log, stop)),
    ...(barrier ? { barrier } : {}),
    next: {},
    pool: new ThreadPool(stop, { ...threadLimits, linkCount: 1 }),
  };
  const compressor = options.gzip ? new Compressor(setup) : undefined;
  const metrics = daemonMetrics(setup, compressor);
  const server = options.metricsAt && (await serveMetrics(options.metricsAt, metrics.text));
  const showStatus = systemdStatus(log);
  // Reported before the first check, which may take longer than systemd waits.
  showStatus('looking at everything for the first time', '--ready');
  log.info('watching', { source: setup.source.name, uri: options.notification.text });
  try {
    await watch(setup, {
      ...metrics,
      pollMs: pollMsOf(options),
      onCheckAgain: (ask) => process.on('SIGHUP', ask),
      updated: (result, seconds) => {
        showStatus(`serving session ${result.session} serial ${result.serial}`);
        metrics.updated(result, seconds);
        compressor?.ask();
        if (options.json && result.result === 'updated') {
          io.stdout.write(`${JSON.stringify(result)}\n`);
        }
      },
      otherVersionServed: () => compressor?.ask(),
      failed: (fault, message) => {
        showStatus(message);
        metrics.failed(fault);
      },
    });
  } finally {
    await compressor?.idle();
    process.removeAllListeners('SIGHUP');
    barrier?.close();
    server?.close().closeAllConnections();
  }
  log.info('stopped');
  return 0;
}

function stopOnSignal(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => controller.abort());
  }
  return controller.signal;
}

/** The destination is a plain object: pino's transports need files that an executable lacks. */
function jsonLog(output: TextOutput, level: Level): Log {
  const logger = pino({ level }, { write: (line) => void output.write(line) });
  return {
    error: (message, fields = {}) => logger.error(fields, message),
    warn: (message, fields = {}) => logger.warn(fields, message),
    info: (message, fields = {}) => logger.info(fields, message),
    debug: (message, fields = {}) => logger.debug(fields, message),
  };
}

/** Shows the daemon's status in `systemctl status`, if systemd started it with `Type=notify`. */
function systemdStatus(log: Log): (text: string, ...flags: readonly string[]) => void {
  let lastStatus = '';
  let queue: Promise<unknown> = Promise.resolve();
  /** Node has no Unix datagram sockets, so systemd's own program sends the message. */
  const notify = (args: readonly string[]) =>
    promisify(execFile)('systemd-notify', args).catch((error: Error) =>
      log.warn(`cannot tell systemd: ${error.message}`),
    );
  return (text, ...flags) => {
    if (process.env.NOTIFY_SOCKET === undefined || text === lastStatus) return;
    lastStatus = text;
    // One at a time. Otherwise an older status could arrive last.
    queue = queue.then(() => notify([...flags, `--status=${text.replace(/\p{Cc}+/gu, ' ')}`]));
  };
}
