import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually } from '@krillmanager/testkit/until';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { fetched } from './fetched.ts';

const tool = fileURLToPath(new URL('../../../../scripts/go-tool', import.meta.url));
const [port, managementPort, dnsPort] = [14_000, 15_000, 14_053];
const startTimeoutMs = 20_000;

export interface PebbleOptions {
  /** The port on which it asks for challenges. */
  readonly httpPort: number;
  /** The address of a name in the DNS; null: it has none. */
  readonly resolve: (name: string) => string | null;
  /** The TXT record of a name; null: it has none. */
  readonly text?: (name: string) => string | null;
  /** Seconds. */
  readonly lifetime?: number;
  /** The part of good nonces that it refuses, in percent. */
  readonly badNonces?: number;
  /** HMAC keys by identifier. If given, accounts need one. */
  readonly eabKeys?: Readonly<Record<string, string>>;
}

/** Let's Encrypt's own test server, as a process on one loopback address. */
export class Pebble {
  readonly ip: string;
  readonly directory: string;
  /** PEM of the authority that signed the directory's own certificate. */
  authority = '';
  readonly #dir: string;
  #end: () => Promise<unknown> = async () => undefined;
  #dns: Server | null = null;

  constructor(ip: string, dir: string) {
    this.ip = ip;
    this.#dir = dir;
    this.directory = `https://${ip}:${port}/dir`;
  }

  async start(options: PebbleOptions): Promise<void> {
    const { httpPort, lifetime = 7_776_000, badNonces = 0, eabKeys } = options;
    await mkdir(this.#dir, { recursive: true });
    const at = (name: string): string => join(this.#dir, name);
    if (this.authority === '') {
      const certificates = opensslCertificates({ scratch: this.#dir });
      const tlsCa = await certificates.issueCa('Directory', 10);
      const { certificate, key } = await certificates.server(tlsCa, [this.ip], 10);
      this.authority = tlsCa.certificate;
      await writeFile(at('authority.pem'), tlsCa.certificate);
      await writeFile(at('server.pem'), certificate);
      await writeFile(at('server.key'), key.reveal());
    }
    const configuration = {
      listenAddress: `${this.ip}:${port}`,
      managementListenAddress: `${this.ip}:${managementPort}`,
      certificate: at('server.pem'),
      privateKey: at('server.key'),
      httpPort,
      tlsPort: httpPort,
      profiles: { default: { description: 'default', validityPeriod: lifetime } },
      retryAfter: { authz: 1, order: 1 },
      ...(eabKeys && { externalAccountBindingRequired: true, externalAccountMACKeys: eabKeys }),
    };
    await writeFile(at('pebble.json'), JSON.stringify({ pebble: configuration }));
    this.#dns = await nameServer(this.ip, options);
    const program = join(execFileSync(tool, ['pebble'], { encoding: 'utf8' }).trim(), 'pebble');
    const argv = ['-config', at('pebble.json'), '-dnsserver', `${this.ip}:${dnsPort}`];
    const env = {
      PEBBLE_VA_NOSLEEP: '1',
      PEBBLE_WFE_NONCEREJECT: String(badNonces),
      // Each order validates its names again.
      PEBBLE_AUTHZREUSE: '0',
    };
    const pebble = spawn(program, argv, { env, stdio: 'ignore' });
    const ended = once(pebble, 'exit');
    this.#end = async () => pebble.kill() && ended;
    await eventually(
      () => this.#ask(this.directory),
      ({ status }) => status === 200,
      startTimeoutMs,
    );
  }

  /** The root of the certificates that it issues, PEM. It is another one after each start. */
  async root(): Promise<string> {
    return (await this.#ask(`https://${this.ip}:${managementPort}/roots/0`)).body;
  }

  /** Lets it suggest another time for the renewal of a certificate (ARI). */
  async suggestRenewal(certificate: string, start: Date, end: Date): Promise<void> {
    const response = { suggestedWindow: { start, end } };
    const body = JSON.stringify({ certificate, ariResponse: JSON.stringify(response) });
    const uri = `https://${this.ip}:${managementPort}/set-renewal-info/`;
    const { status, body: output } = await this.#ask(uri, ['--data', body]);
    if (status !== 200) throw new Error(`pebble: ${status} ${output}`);
  }

  #ask(uri: string, curl: readonly string[] = []) {
    return fetched(uri, { ip: this.ip, authority: join(this.#dir, 'authority.pem'), curl });
  }

  async stop(): Promise<void> {
    this.#dns?.close();
    this.#dns = null;
    await this.#end();
    this.#end = async () => undefined;
  }
}

/** A name server over TCP that knows IPv4 addresses and texts (RFC 1035, 4). */
async function nameServer(
  ip: string,
  { resolve, text = () => null }: PebbleOptions,
): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    let received = Buffer.alloc(0);
    socket.on('data', (part: Buffer) => {
      received = Buffer.concat([received, part]);
      // The length comes first, often by itself.
      if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return;
      const query = received.subarray(2);
      received = Buffer.alloc(0);
      const labels: string[] = [];
      let at = 12;
      for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
        labels.push(query.toString('latin1', at + 1, at + 1 + length));
        at += length + 1;
      }
      const name = labels.join('.').toLowerCase();
      const type = query.readUInt16BE(at + 1);
      const found = type === 1 ? resolve(name) : type === 16 ? text(name) : null;
      const data =
        type === 1
          ? (found ?? '').split('.').map(Number)
          : [(found ?? '').length, ...Buffer.from(found ?? '')];
      const record = [0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length, ...data];
      const reply = Buffer.from([
        ...query.subarray(0, 2),
        ...[0x81, 0x80, 0, 1, 0, found === null ? 0 : 1, 0, 0, 0, 0],
        ...query.subarray(12, at + 5),
        ...(found === null ? [] : record),
      ]);
      socket.write(Buffer.concat([Buffer.from([0, reply.length]), reply]));
    });
  });
  server.listen(dnsPort, ip);
  await once(server, 'listening');
  return server;
}
