import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from './run-program.ts';

export type RelyingPartyName = 'rpki-client' | 'fort' | 'routinator';
export type Transport = 'rrdp' | 'rsync';

export interface Repository {
  /** The address to which the public names resolve, or several with spaces between them. */
  readonly ip: string;
  /** None if they resolve already. Then the validator needs no root. */
  readonly names: readonly string[];
  /** PEM file of the authority that signed NGINX's certificate. */
  readonly authority: string;
  readonly tal: string;
  /** False: the name in its rsync URIs is of no server, so rpki-client must not try it. */
  readonly hasRsync?: false;
}

export interface Validation {
  /** One "prefix => AS" per VRP, sorted. */
  readonly vrps: readonly string[];
  readonly log: string;
  /** The exit code and the duration: "code 0 after 1.2 s". */
  readonly end: string;
}

const timeoutMs = 120_000;
const cargoTool = join(import.meta.dirname, '../../../scripts/cargo-tool');
let routinatorDirectory: string | undefined;

/** The path of the program. The first call on a machine compiles it. */
export function routinator(): string {
  routinatorDirectory ??= execFileSync(cargoTool, ['routinator'], { encoding: 'utf8' }).trim();
  return join(routinatorDirectory, 'routinator');
}

/** Runs a real validator once, with an empty cache. */
export async function validate(
  name: RelyingPartyName,
  transport: Transport,
  repository: Repository,
): Promise<Validation> {
  const party = new RelyingParty(name, transport, repository);
  try {
    return await party.run();
  } finally {
    party.remove();
  }
}

/** A real validator that keeps its cache between runs. */
export class RelyingParty {
  readonly name: RelyingPartyName;
  readonly transport: Transport;
  readonly #repository: Repository;
  readonly #scratch = mkdtempSync(join(tmpdir(), 'relying-party-'));

  constructor(name: RelyingPartyName, transport: Transport, repository: Repository) {
    this.name = name;
    this.transport = transport;
    this.#repository = repository;
    furnish(this.#scratch, repository);
  }

  /** @param stop ends the validator early @param ip where the names lead in this run */
  async run(stop?: AbortSignal, ip = this.#repository.ip): Promise<Validation> {
    const { name, transport } = this;
    const { authority, names, hasRsync } = this.#repository;
    writeHosts(this.#scratch, ip, names);
    rmSync(join(this.#scratch, 'out/csv'), { force: true });
    const script = command(name, transport, this.#scratch, hasRsync);
    const began = performance.now();
    const [program, argv] =
      names.length > 0 ? ['unshare', unshared(this.#scratch, script)] : ['sh', ['-c', script]];
    const finished = await runProgram(program, argv, {
      // No proxy of the user's leads to the lab.
      env: { PATH: process.env['PATH'], HOME: this.#scratch, SSL_CERT_FILE: authority },
      timeoutMs,
      ...(stop && { stop }),
    });
    const log = finished.stderr + finished.stdout;
    const { code, signal } = finished;
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    const end = `${signal ?? `code ${code}`} after ${seconds} s`;
    return { vrps: vrpsOf(this.#scratch), log, end };
  }

  remove(): void {
    rmSync(this.#scratch, { recursive: true, force: true });
  }
}

/**
 * Runs FORT as a server, which validates once a minute. Unlike a new one, it asks with the time of
 * its last fetch. Its port is on loopback; 0 takes a free one.
 */
export function runningFort(repository: Repository, port: number) {
  const scratch = mkdtempSync(join(tmpdir(), 'relying-party-'));
  furnish(scratch, repository);
  const server = `--mode=server --server.address=127.0.0.1 --server.port=${port} --server.interval.validation=60`;
  const script = command('fort', 'rrdp', scratch).replace('--mode=standalone', server);
  const fort = spawn('unshare', unshared(scratch, script), { stdio: 'ignore' });
  const ended = once(fort, 'exit');
  return {
    /** The result of its last run; none before the first. */
    vrps: async () => vrpsOf(scratch),
    stop: async (): Promise<void> => {
      fort.kill('SIGKILL');
      await ended;
      rmSync(scratch, { recursive: true, force: true });
    },
  };
}

function writeHosts(scratch: string, ips: string, names: readonly string[]): void {
  const lines = ips.split(' ').map((ip) => `${ip} ${names.join(' ')}\n`);
  writeFileSync(join(scratch, 'hosts'), `127.0.0.1 localhost\n${lines.join('')}`);
}

function furnish(scratch: string, { ip, names, authority, tal }: Repository): void {
  for (const name of ['cache', 'out', 'tals', 'cas']) {
    mkdirSync(join(scratch, name));
    chmodSync(join(scratch, name), 0o777);
  }
  chmodSync(scratch, 0o755);
  writeHosts(scratch, ip, names);
  writeFileSync(join(scratch, 'tals/test.tal'), readFileSync(tal));
  writeFileSync(join(scratch, 'ca.pem'), readFileSync(authority));
  // `openssl rehash` skips a file with several certificates, and a mirror has its own authority.
  readFileSync(authority, 'utf8')
    .split(/(?=-----BEGIN CERTIFICATE)/)
    .forEach((certificate, at) => {
      writeFileSync(join(scratch, `cas/${at}.pem`), certificate);
    });
}

/** A separate mount namespace in which the public names resolve to the host. */
const unshared = (scratch: string, script: string): readonly string[] => [
  '--mount',
  '--propagation=private',
  'bash',
  // If its input is a socket, bash takes itself for a remote shell and reads the user's settings.
  '--norc',
  '-euc',
  `mount --bind ${scratch}/hosts /etc/hosts; openssl rehash ${scratch}/cas; ${script}`,
];

function command(
  name: RelyingPartyName,
  transport: Transport,
  at: string,
  hasRsync = true,
): string {
  const rsync = transport === 'rsync';
  switch (name) {
    case 'rpki-client':
      return `exec rpki-client -v -c ${rsync ? '-R' : ''} ${hasRsync ? '' : '-e false'} -t ${at}/tals/test.tal -d ${at}/cache ${at}/out`;
    case 'fort':
      return `exec fort --mode=standalone --tal=${at}/tals/test.tal --local-repository=${at}/cache \
        --output.roa=${at}/out/csv --validation-log.enabled --http.ca-path=${at}/cas --${rsync ? 'http' : 'rsync'}.enabled=false`;
    case 'routinator':
      return `exec ${routinator()} --no-rir-tals --extra-tals-dir=${at}/tals --repository-dir=${at}/cache \
        --allow-dubious-hosts --rrdp-root-cert=${at}/ca.pem --rrdp-fallback=never -v \
        --disable-${rsync ? 'rrdp' : 'rsync'} vrps --format=csv --output=${at}/out/csv`;
  }
}

/**
 * All three write "ASN,prefix,max length,…" after a header line. Only the order of the columns
 * differs.
 */
function vrpsOf(scratch: string): readonly string[] {
  const lines = readOrEmpty(join(scratch, 'out/csv')).trim().split('\n').slice(1);
  return lines
    .map((line) => line.split(','))
    .map((cells) => {
      const as = cells.find((cell) => /^AS\d+$/.test(cell)) ?? '?';
      const prefix = cells.find((cell) => cell.includes('/')) ?? '?';
      return `${prefix} => ${as}`;
    })
    .sort();
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
