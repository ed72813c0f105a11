import { accessLogOf, type Clock, krillTlsName, type Metric, paths } from '@krillmanager/core';
import { sharedAnswer } from '@krillmanager/peers/limit-answers';
import { fileLog } from './log-file.ts';

/** The labels of the metrics. Each has few possible values, whatever clients send. */
interface RequestKind {
  readonly transport: 'https' | 'rsync';
  readonly file: string;
  readonly status: string;
  readonly client: string;
}

interface Request extends RequestKind {
  readonly bytes: number;
}

export type RequestCounts = ReturnType<typeof requestCounts>;

/** Counts the requests in the access logs from now on. `poll` reads what is new. */
export function requestCounts(clock: Clock, directory: string = paths.accessLogs) {
  const counts = new Map<string, { readonly kind: RequestKind; requests: number; bytes: number }>();
  const note = ({ transport, file, status, client, bytes }: Request): void => {
    const key = `${transport} ${file} ${status} ${client}`;
    const kind = { transport, file, status, client };
    const count = counts.getOrInsert(key, { kind, requests: 0, bytes: 0 });
    count.requests += 1;
    count.bytes += bytes;
  };
  const readers = [
    newLines(directory, 'nginx', clock, (lines) => lines.flatMap(httpsRequest)),
    newLines(directory, 'rsyncd', clock, rsyncRequests),
  ];
  const read = async (): Promise<void> => {
    for (const reader of readers) for await (const requests of reader()) requests.forEach(note);
  };
  const samplesOf = (measure: 'requests' | 'bytes'): Metric['samples'] =>
    [...counts.values()].map((count) => [{ ...count.kind }, count[measure]]);
  return {
    // If a log cannot be read, its rotation reports that.
    poll: sharedAnswer(() => read().catch(() => undefined), clock, 0),
    metrics: (): readonly Metric[] => [
      { name: 'requests_total', help: 'Requests of clients.', samples: samplesOf('requests') },
      { name: 'sent_bytes_total', help: 'Bytes that clients got.', samples: samplesOf('bytes') },
    ],
  };
}

function newLines(
  directory: string,
  service: string,
  clock: Clock,
  parse: (lines: readonly string[]) => readonly Request[],
): () => AsyncGenerator<readonly Request[]> {
  const name = accessLogOf(service) ?? '';
  const log = fileLog({ directory, name, clock, signal: new AbortController().signal });
  let hasSkippedOld = false;
  return async function* read() {
    // The first call only moves to the end of the log: an earlier agent may have counted the older requests.
    if (!hasSkippedOld) for await (const _ of log.past({ tail: 0, since: null, until: null }));
    hasSkippedOld = true;
    for await (const lines of log.newLines()) yield parse(lines);
  };
}

const rrdpFile = /^\w+ \/rrdp\/(?:[\w-]+\/\d+\/\w+\/)?(notification|snapshot|delta)\.xml /;
const protocol = /^POST \/(rfc8181|rfc6492)\//;
const protocols: Readonly<Record<string, string>> = {
  rfc8181: 'publication',
  rfc6492: 'provisioning',
};

/** One line of NGINX's access log (templates/nginx.conf), which escapes quotes in its values. */
function httpsRequest(line: string): readonly Request[] {
  const [begin = '', request = '', result = '', agent = ''] = line.split('"');
  const [, status = '', bytes = ''] = result.split(' ');
  // A full disk cuts a line off, and the next one continues it.
  if (status.length !== 3 || !Number.isInteger(Number(bytes))) return [];
  const file = rrdpFile.exec(request)?.[1] ?? protocols[protocol.exec(request)?.[1] ?? ''];
  const client = begin.endsWith(` ${krillTlsName} `) ? 'node' : clientOf(agent);
  return [{ transport: 'https', file: file ?? 'other', status, client, bytes: Number(bytes) }];
}

/** How the programs begin their User-Agent. */
const clients = new Map([
  ['openbsd rpki-client', 'rpki-client'],
  ['routinator', 'Routinator'],
  ['fort', 'FORT'],
  ['cloudflare-rrdp', 'OctoRPKI'],
  ['rpki-prover', 'rpki-prover'],
  ['krillsync', 'krillsync'],
  ['krill-sync', 'krillsync'],
  ['krill', 'Krill'],
]);
const knownClientPattern = new RegExp(`^(${[...clients.keys()].join('|')})\\b`, 'i');

const clientOf = (agent: string): string =>
  clients.get(knownClientPattern.exec(agent)?.[1]?.toLowerCase() ?? '') ?? 'other';

const refusalPattern = /^(max connections|unknown module|rsync denied)/;

/** rsync does not name its program. It logs the bytes of a transfer first, and then a failure. */
function rsyncRequests(lines: readonly string[]): readonly Request[] {
  const transferByPid = new Map<string, Request>();
  const others: Request[] = [];
  const common = { transport: 'rsync', file: 'tree', client: 'other' } as const;
  for (const line of lines) {
    const [, process = '', text = ''] = /^\S+ \S+ \[(\d+)\] (.*)/.exec(line) ?? [];
    const sent = /^sent (\d+) bytes/.exec(text)?.[1];
    const bytes = transferByPid.get(process)?.bytes ?? 0;
    if (sent !== undefined)
      transferByPid.set(process, { ...common, status: 'ok', bytes: Number(sent) });
    else if (refusalPattern.test(text)) others.push({ ...common, status: 'refused', bytes });
    else if (text.startsWith('rsync error:')) {
      transferByPid.set(process, { ...common, status: 'failed', bytes });
    }
  }
  return [...transferByPid.values(), ...others];
}
