import { type Metric, messageOf, UserError, usageError } from '@krillmanager/core';
import { hostFiles } from '@krillmanager/host';
import { metricsText, secondsOf } from '@krillmanager/host/files/metrics-text';
import type { ProbeResult } from './probe.ts';

type Sample = Metric['samples'][number];

/** The result as metrics in Prometheus' text format. Times are in seconds since 1970. */
export function probeMetrics({ ok, uri, validUntil, addresses }: ProbeResult): Promise<string> {
  const metric = (name: string, help: string, value: Sample[1]): Metric => ({
    name: `probe_${name}`,
    help,
    samples: [[{ uri }, value]],
  });
  const ofEachAddress = (
    name: string,
    help: string,
    measure: (result: ProbeResult['addresses'][number]) => Sample[1],
  ): Metric => ({
    name: `probe_${name}`,
    help,
    samples: addresses.map((each) => [
      { uri, address: each.address, transport: each.transport },
      measure(each),
    ]),
  });
  return metricsText([
    metric('ok', '1 if relying parties get the same from all addresses.', Number(ok)),
    metric('run_timestamp_seconds', 'When the probe ended.', Date.now() / 1000),
    metric(
      'valid_until_timestamp_seconds',
      'When the first of the valid manifests expires.',
      secondsOf(validUntil),
    ),
    ofEachAddress('address_ok', '1 if the address has no problem.', (each) => Number(each.ok)),
    ofEachAddress('serial', 'Serial of the notification.', (each) => each.serial),
    ofEachAddress('published_timestamp_seconds', 'Last-Modified of the notification.', (each) =>
      secondsOf(each.publishedAt),
    ),
    ofEachAddress(
      'certificate_end_timestamp_seconds',
      'When the certificate of the address expires.',
      (each) => secondsOf(each.certificate?.notAfter),
    ),
    ofEachAddress(
      'duration_seconds',
      'Time until the address had answered completely.',
      ({ ms }) => ms && ms.total / 1000,
    ),
  ]);
}

/** @throws UserError (usage) for a file that node_exporter would not read, such as /dev/stdout */
export function requireTextfile(file: string): void {
  if (file === '-' || file.endsWith('.prom')) return;
  throw usageError(
    `--textfile: node_exporter reads only files whose names end in .prom, and not "${file}"`,
    'e.g. --textfile=/var/lib/prometheus/node-exporter/probe.prom, or - for standard output',
  );
}

/** Replaces the file at once, so that node_exporter never reads half of it. */
export async function writeTextfile(file: string, text: string): Promise<void> {
  if (file === '-') return void process.stdout.write(text);
  const [uid, gid] = [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
  try {
    await hostFiles().write(file, text, { mode: 0o644, uid, gid });
  } catch (cause) {
    const hint = 'run it as a user that can write there, or name another file';
    throw new UserError(`cannot write ${file}: ${messageOf(cause)}`, { hint, cause });
  }
}
