import {
  type Glusterd,
  type HostFiles,
  hostName,
  type Ip,
  type IpFamily,
  type PoolRecord,
  paths,
  readableToAll,
  rootOnly,
  type Units,
  waitAWhile,
} from '@krillmanager/core';
import { type Argv, runCommand, systemClock, systemctl } from '@krillmanager/host';
import { hasForeignTlsFiles, linkTlsFiles } from './glusterfs-tls-files.ts';

const volfile = '/etc/glusterfs/glusterd.vol';

/**
 * With these options, glusterd notices a lost peer. With Debian's defaults, every command that asks
 * the peers hangs for two minutes after a peer lost its power. The ports are the range that the
 * firewall opens.
 */
const glusterdOptions: Readonly<Record<string, string>> = {
  'transport.tcp-user-timeout': '6',
  'transport.socket.keepalive-time': '3',
  'transport.socket.keepalive-interval': '1',
  'base-port': '49152',
  'max-port': '49251',
};

/** The volfile with these options, each once. All other bytes stay unchanged. */
export function withGlusterdOptions(
  volfile: string,
  options: Readonly<Record<string, string>>,
): string {
  const names = Object.keys(options);
  const otherLines = volfile
    .split('\n')
    .filter((line) => !names.some((name) => line.trim().startsWith(`option ${name} `)));
  const end = otherLines.findIndex((line) => line.trim() === 'end-volume');
  if (end === -1) return volfile;
  const lines = names.map((name) => `    option ${name} ${options[name]}`);
  return [...otherLines.slice(0, end), ...lines, ...otherLines.slice(end)].join('\n');
}

const familyOption = 'transport.address-family';

/** By default, glusterd listens on IPv4 only. With IPv6 it listens on both, and calls over IPv6. */
export const familyIn = (volfile: string): IpFamily =>
  /^\s*option transport\.address-family inet6\s*$/m.test(volfile) ? 'ipv6' : 'ipv4';

export const withFamily = (volfile: string, family: IpFamily): string =>
  family === familyIn(volfile)
    ? volfile
    : withGlusterdOptions(volfile, { [familyOption]: family === 'ipv6' ? 'inet6' : 'inet' });

/** The id in the line "UUID=…". A new glusterd creates it when it is first asked for its pool. */
export const uuidIn = (identity: string): string | null =>
  /^UUID=(\S+)$/m.exec(identity)?.[1] ?? null;

/** The line "operating-version=…" of the same file. */
export function opVersionIn(identity: string): number | null {
  const version = /^operating-version=(\d+)$/m.exec(identity)?.[1];
  return version === undefined ? null : Number(version);
}

/**
 * Does nothing if the options are set already. Otherwise glusterd restarts, and with it this server's
 * bricks, because Debian's unit kills all processes that it started.
 */
export const tuneGlusterd = (files: HostFiles, units: Units): Promise<void> =>
  editVolfile(files, units, (text) => withGlusterdOptions(text, glusterdOptions));

export const glusterd = (files: HostFiles, units: Units): Glusterd => ({
  family: async () => familyIn((await files.read(volfile)) ?? ''),
  setAddressFamily: (family) => editVolfile(files, units, (text) => withFamily(text, family)),
  tls: async () => {
    if (await hasForeignTlsFiles()) return 'foreign';
    return (await files.read(secureAccess)) === null ? 'off' : 'on';
  },
  setTls: async (isOn) => {
    if (isOn === ((await files.read(secureAccess)) !== null)) return;
    await whileStopped(runCommand, () =>
      isOn ? files.write(secureAccess, '', readableToAll) : files.remove(secureAccess),
    );
  },
  useTlsFiles: linkTlsFiles,
  uuid: async () => uuidIn((await files.read(identityFile)) ?? ''),
  opVersion: async () => opVersionIn((await files.read(identityFile)) ?? ''),
  isPooled: async () => (await listRecords(files, 'peers')).length > 0,
  volumes: () => listRecords(files, 'vols'),
  assumeIdentity: (self, pool, isAccepted) => assumeIdentity(self, pool, isAccepted, files),
  forgetPool: () => forgetPool(files),
  hasFailed: async () => {
    // The agent asks every 10 s, and a question to systemd starts a process.
    const pid = Number(await files.read('/run/glusterd.pid'));
    if (pid > 0 && (await files.read(`/proc/${pid}/comm`)) === 'glusterd\n') return false;
    const { stdout } = await runCommand(systemctl('show', '--value', '--property=SubState', unit));
    return ['failed', 'auto-restart'].includes(stdout.trim());
  },
  restart: () => whileStopped(runCommand, async () => undefined),
  hasDamagedPeers: async () => {
    const names = await listRecords(files, 'peers');
    const texts = await Promise.all(names.map((name) => files.read(`${stateDir}/peers/${name}`)));
    return texts.some((text) => !/^hostname1=./m.test(text ?? ''));
  },
  writePeers: async (peers) => {
    await writePeers(peers, files);
    for (const name of await listRecords(files, 'peers')) {
      if (!peers.some(({ uuid }) => uuid === name)) await files.remove(`${stateDir}/peers/${name}`);
    }
  },
});

async function editVolfile(files: HostFiles, units: Units, edit: (text: string) => string) {
  const oldText = await files.read(volfile);
  if (oldText === null) return;
  const newText = edit(oldText);
  if (newText === oldText) return;
  await files.write(volfile, newText, readableToAll);
  try {
    await units.restart('glusterd.service');
  } catch (error) {
    // Otherwise glusterd would keep its old options for ever, because the file looks up to date.
    await files.write(volfile, oldText, readableToAll);
    throw error;
  }
}

const unit = 'glusterd.service';
const stateDir = '/var/lib/glusterd';
const identityFile = `${stateDir}/glusterd.info`;
/** Each program of GlusterFS that starts while this exists talks to glusterd over TLS only. */
const secureAccess = `${stateDir}/secure-access`;
const unitTimeoutMs = 90_000;

/** Sends SIGTERM to all processes of the unit, because bricks may outlast a stopped glusterd. */
const killAllArgv: Argv = ['systemctl', 'kill', unit];

/** The files of glusterd: one name for each peer or volume of its pool. */
const listRecords = (
  files: Pick<HostFiles, 'list'>,
  what: 'peers' | 'vols',
): Promise<readonly string[]> => files.list(`${stateDir}/${what}`);

type Run = (argv: Argv, options: object) => Promise<unknown>;

/**
 * Resets glusterd to its state after installation: no pool, no volumes, and a new identity.
 * glusterd has no command for this. It has only one with which the peers remove a server.
 */
export const forgetPool = (files: Pick<HostFiles, 'remove'>, run: Run = runCommand) =>
  whileStopped(run, async () => {
    // The peers are removed last: while they exist, the next check finds that this is not complete.
    for (const name of ['vols', 'glusterd.info', 'peers'])
      await files.remove(`${stateDir}/${name}`);
  });

/**
 * Gives this server the identity of a lost one, because glusterd's peers know that server by its UUID.
 * They refuse another UUID at its address, and cannot remove the server while it has a brick.
 * @param self the address of the lost server, which this server has now
 */
export async function assumeIdentity(
  self: Ip,
  { opVersion, members }: PoolRecord,
  isAccepted: () => Promise<boolean>,
  files: Pick<HostFiles, 'write' | 'directory' | 'list'>,
  run: Run = runCommand,
): Promise<void> {
  const ownMember = members.find(({ ip }) => ip === self);
  if (ownMember === undefined) throw new Error(`the storage pool has no member ${self}`);
  const version = opVersion === null ? '' : `operating-version=${opVersion}\n`;
  await whileStopped(run, async () => {
    await files.write(identityFile, `UUID=${ownMember.uuid}\n${version}`, rootOnly);
    await writePeers(
      members.filter((member) => member !== ownMember),
      files,
    );
    await files.directory(paths.brick, { mode: 0o755, uid: 0, gid: 0 });
  });
  // If this server restarts while a peer accepts it, that peer never counts it as a member.
  const isMember = async () =>
    (await listRecords(files, 'vols')).length > 0 && (await isAccepted());
  await waitAWhile(isMember, { clock: systemClock, timeoutMs: acceptTimeoutMs, everyMs: 500 });
  // glusterd looks for the brick's directory only when it reads the volume from its own records.
  // Before that, it refuses to fill the brick.
  await whileStopped(run, async () => undefined);
}

async function writePeers(peers: PoolRecord['members'], files: Pick<HostFiles, 'write'>) {
  for (const { ip, uuid } of peers) {
    // The UUID comes from another server, and becomes the name of a file.
    if (!/^[\da-f-]{36}$/.test(uuid)) throw new Error(`${ip} has no valid identity in the pool`);
    const peer = `uuid=${uuid}\nstate=${peerInCluster}\nhostname1=${hostName(ip)}\n`;
    await files.write(`${stateDir}/peers/${uuid}`, peer, rootOnly);
  }
}

/** The peers usually accept a server, and send it their volumes, within a few seconds. */
const acceptTimeoutMs = 120_000;

/** "Peer in Cluster" of glusterd's friend state machine (glusterd-sm.h). */
const peerInCluster = 3;

/** Changes glusterd's records while neither it nor a brick runs. */
async function whileStopped(run: Run, change: () => Promise<void>): Promise<void> {
  await run(killAllArgv, { accept: [1] });
  await run(systemctl('stop', unit), { timeoutMs: unitTimeoutMs });
  await change();
  // systemd limits the unit to six starts an hour.
  await run(systemctl('reset-failed', unit), { accept: [1] });
  await run(systemctl('start', unit), { timeoutMs: unitTimeoutMs });
}

/**
 * glusterd does not sync the descriptions of its volumes. A power cut leaves them empty, and then no
 * brick starts. With this attribute, which new files inherit, the kernel syncs each write. A file
 * system without it is left as it is.
 */
export async function syncGlusterdWrites(run: Run = runCommand): Promise<void> {
  const setSyncFlag: Argv = ['find', stateDir, '-type', 'd', '-exec', 'chattr', '+S', '{}', '+'];
  await run(setSyncFlag, { accept: [1] });
}
