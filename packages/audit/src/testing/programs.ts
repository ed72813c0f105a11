/**
 * Runs this machine's rsync, rpki-client and OpenSSL for the audit's tests, without containers or
 * network.
 */

import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Shell } from '../shell.ts';

/** The directory of each module of each host. Other hosts do not answer. */
export type Servers = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** If root starts them, rsyncd and rpki-client change to other users. */
const isRoot = process.getuid?.() === 0;

/** With the programs of this machine. */
export const localShell = (directory: string, more: object = {}): Shell => ({
  directory,
  run: async (script, input) => {
    const env = { ...process.env, LC_ALL: 'C', ...more };
    return execFileSync('sh', ['-c', script], {
      cwd: directory,
      input,
      env,
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
  },
});

/** As in the container: without root, and this process can answer requests meanwhile. */
export function unprivilegedShell(directory: string): Shell {
  const user = isRoot ? { uid: 65_534, gid: 65_534 } : {};
  return {
    directory,
    ...user,
    run: async (script, input) => {
      const options = { cwd: directory, env: { PATH: process.env['PATH'] }, ...user };
      const execution = promisify(execFile)('sh', ['-c', `exec 2>&1; ${script}`], options);
      execution.child.stdin?.on('error', () => undefined).end(input);
      return (await execution).stdout;
    },
  };
}

/** The real rsync, with a daemon on a pipe. So nothing goes to the network. */
function configureRsyncd(prefix: string, servers: Servers, more = '') {
  for (const [host, modules] of Object.entries(servers)) {
    const sections = Object.entries(modules).map(([name, path]) => `[${name}]\npath = ${path}\n`);
    writeFileSync(`${prefix}-${host}`, `use chroot = no\n${more}\n${sections.join('')}`);
  }
  return { RSYNC_CONNECT_PROG: `rsync --server --daemon --config=${prefix}-%H .` };
}

export const rsyncShell = (directory: string, servers: Servers): Shell =>
  localShell(directory, configureRsyncd(directory, servers, isRoot ? 'uid = 0' : ''));

interface Output {
  readonly roas: readonly { asn: number; prefix: string; maxLength: number }[];
  readonly bgpsec_keys: readonly { asn: number; ski: string }[];
  /** rpki-client 8.2 cannot read Krill's. */
  readonly aspas?: readonly { customer_asid: number; providers: readonly number[] }[];
}

/** The payloads of a full run of rpki-client with an empty cache, from the trust anchor down. */
export function fullRun(directory: string, servers: Servers, tal: string): readonly string[] {
  for (const each of ['cache', 'out']) mkdirSync(join(directory, each), { recursive: true });
  cpSync(tal, join(directory, 'test.tal'));
  const env = { ...process.env, ...configureRsyncd(join(directory, 'rsyncd'), servers) };
  if (isRoot)
    execFileSync('sh', ['-c', 'chmod 755 ..; chown -R _rpki-client .'], { cwd: directory });
  const argv = [
    '-R',
    '-j',
    '-t',
    `${directory}/test.tal`,
    '-d',
    `${directory}/cache`,
    `${directory}/out`,
  ];
  execFileSync('rpki-client', argv, { env, stdio: 'pipe', maxBuffer: Infinity });
  const {
    roas,
    bgpsec_keys,
    aspas = [],
  }: Output = JSON.parse(readFileSync(join(directory, 'out/json'), 'utf8'));
  return [
    ...roas.map(
      ({ asn, prefix, maxLength }) =>
        `${prefix}${prefix.endsWith(`/${maxLength}`) ? '' : `-${maxLength}`} => ${asn}`,
    ),
    ...aspas.map(
      ({ customer_asid, providers }) => `AS${customer_asid} => AS${providers.join(', AS')}`,
    ),
    ...bgpsec_keys.map(({ asn, ski }) => routerKey(asn, ski)),
  ];
}

export const routerKey = (asn: number, id: string): string =>
  `ROUTER-${asn.toString(16).padStart(8, '0')}-${id}`.toUpperCase();

/** Writes the request for a new router key. */
export function routerRequest(file: string): string {
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';
  const content = '-subj /CN=router -addext extendedKeyUsage=1.3.6.1.5.5.7.3.30 -outform der';
  const argv = `req -new ${key} ${content} -keyout ${file}.key -out ${file}`.split(' ');
  execFileSync('openssl', argv, { stdio: 'pipe' });
  return file;
}
