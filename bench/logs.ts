import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { showLogs } from '../packages/cli/src/commands/logs.ts';
import { allWritten } from '../packages/cli/src/render/write-text.ts';
import { contextHere } from '../packages/cli/src/testing/this-machine.ts';
import { parseIp, Secret } from '../packages/core/src/index.ts';
import { localLog } from '../packages/logs/src/read/local-log.ts';
import { logsRoute, remoteLog } from '../packages/logs/src/read/remote-log.ts';
import { openClusterPort } from '../packages/peers/src/cluster-port/cluster-port.ts';
import type { Identity } from '../packages/peers/src/cluster-port/identity.ts';
import { identityOf } from '../packages/peers/src/testing/identity-of.ts';
import { opensslCertificates } from '../packages/tls/src/certificates/openssl-certificates.ts';

/**
 * Measures `krillmanager logs nginx` with a million requests on each of three nodes: the time to
 * its first line, the time to its end, and how much an agent's memory grows. As the lower limit, it
 * first prints the time of `cat` for one log.
 *
 * The nodes are processes of this machine at 127.0.0.1 to .3. They use the agent's port and the
 * command's own code. `{"tail":1}` shows how long Node takes to start.
 *
 * Usage: node bench/logs.ts [LINES]   (default: 1000000)
 */

const self = parseIp('127.0.0.1');
const peers = [parseIp('127.0.0.2'), parseIp('127.0.0.3')];
const port = 19_654;
/** The flags of the executable (scripts/build.d/executable.ts). */
const flags = ['--max-semi-space-size=2', '--single-threaded-gc'];
const followedMs = 10_000;
const [, program = '', mode = '1000000', directory = '', text = ''] = process.argv;

if (mode === 'agent') await runAgent();
else if (mode === 'command') await runCommand();
else await measureAll(Number(mode));

function logPorts() {
  return {
    logDirectory: directory,
    containers: { history: async () => [] },
    readLog: async function* () {},
    clock: { sleep: (ms: number) => sleep(ms) },
  };
}

function identityAt(ip: string): Identity {
  const { key, ...others } = JSON.parse(readFileSync(join(directory, `${ip}.json`), 'utf8'));
  return { ...others, key: new Secret(key) };
}

async function runAgent(): Promise<void> {
  const ip = parseIp(text);
  await openClusterPort({
    self: ip,
    port,
    identity: identityAt(ip),
    isNode: () => true,
    state: () => ({ volume: true, majority: true, manager: true }),
    routes: { '/logs': logsRoute(logPorts()) },
  });
  process.stdout.write('ready\n');
}

async function runCommand(): Promise<void> {
  const query = {
    source: 'nginx',
    follow: false,
    tail: null,
    since: null,
    until: null,
    ...JSON.parse(text),
  };
  const identity = identityAt(self);
  const own = await localLog(logPorts(), query, new AbortController().signal);
  const others = peers.map(async (peer) => ({
    ip: peer,
    problem: null,
    entries: await remoteLog({ self, peer, port, identity }, query),
  }));
  await showLogs(
    contextHere(),
    [{ ip: self, entries: own, problem: null }, ...(await Promise.all(others))],
    query,
  );
  await allWritten();
  process.exit();
}

async function measureAll(lines: number): Promise<void> {
  const place = mkdtempSync(join(tmpdir(), 'bench-logs-'));
  const agents: ChildProcess[] = [];
  try {
    await writeLog(join(place, 'nginx.log'), lines);
    const tlsCa = await opensslCertificates().issueCa('Bench', 10);
    for (const ip of [self, ...peers]) {
      const { key, ...others } = await identityOf(ip, tlsCa, place);
      writeFileSync(join(place, `${ip}.json`), JSON.stringify({ ...others, key: key.reveal() }));
    }
    for (const ip of peers) {
      const agent = spawn(process.execPath, [...flags, program, 'agent', place, ip]);
      agents.push(agent);
      await once(agent.stdout, 'data');
    }
    console.log(`3 nodes, ${lines} lines each, load ${loadavg()[0]?.toFixed(1)}`);
    console.log(`cat: ${await timesOf(spawn('cat', [join(place, 'nginx.log')]))}`);
    const since = `${new Date(Date.now() - 600_000).toISOString().slice(0, -1)}000000Z`;
    for (const query of [
      { tail: 1 },
      {},
      { tail: 100_000 },
      { since },
      { follow: true, tail: 100_000 },
    ]) {
      const pid = agents[0]?.pid ?? 0;
      writeFileSync(`/proc/${pid}/clear_refs`, '5');
      const before = peakMiB(pid);
      const argv = [...flags, program, 'command', place, JSON.stringify(query)];
      const times = await timesOf(spawn(process.execPath, argv), 'follow' in query);
      const grown = (peakMiB(pid) - before).toFixed(0);
      console.log(`logs ${JSON.stringify(query)}: ${times}, agent +${grown} MiB`);
    }
  } finally {
    for (const agent of agents) agent.kill();
    rmSync(place, { recursive: true });
  }
}

/** The requests are spread over the last hour. */
async function writeLog(path: string, lines: number): Promise<void> {
  const file = createWriteStream(path);
  const began = Date.now() - 3_600_000;
  for (let at = 0; at < lines; at += 1) {
    const time = new Date(began + (3_600_000 * at) / lines).toISOString().replace('Z', '+00:00');
    const line = `192.0.2.1 [${time}] rrdp.lab "GET /rrdp/notification.xml HTTP/1.1" 200 1234 "validator" 0.000\n`;
    if (!file.write(line)) await once(file, 'drain');
  }
  await new Promise((resolve) => file.end(resolve));
}

async function timesOf(child: ChildProcess, isEndless = false): Promise<string> {
  const began = performance.now();
  const passed = () => (performance.now() - began).toFixed(0);
  let first = '';
  let last = '';
  let lines = 0;
  child.stderr?.pipe(process.stderr);
  child.stdout?.on('data', (chunk: Buffer) => {
    first ||= passed();
    last = passed();
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) lines += 1;
  });
  if (isEndless) setTimeout(() => child.kill(), followedMs);
  await once(child, 'close');
  return `first line after ${first} ms, last after ${last} ms, ${lines} lines`;
}

function peakMiB(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  return Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1024;
}
