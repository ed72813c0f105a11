import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ClusterSettings,
  type Containers,
  limits,
  mebibyte,
  type Release,
  readable,
  tmpfs,
  UserError,
  writable,
} from '@krillmanager/core';
import { orWhenMissing, removeLinks, runContainer } from '@krillmanager/host';
import { layout } from '../layout.ts';
import { byVersion } from '../version.ts';

interface ConversionContext {
  readonly release: Release;
  readonly settings: ClusterSettings;
  readonly containers: Pick<Containers, 'runOnce'>;
}

/**
 * Lets this release's Krill convert data of an earlier version, as it does at its start. That happens
 * on this server's disk, so a failure changes nothing else.
 * @param work a directory for the temporary krill.conf
 * @throws UserError with Krill's own message if it cannot read the data
 */
export async function convertData(
  { data, krillVersion }: { readonly data: string; readonly krillVersion: string | null },
  work: string,
  { release, settings, containers }: ConversionContext,
): Promise<void> {
  if (krillVersion === release.krillVersion) return;
  if (krillVersion !== null && byVersion(krillVersion, release.krillVersion) > 0) {
    throw new UserError(
      `the data is from Krill ${krillVersion}, and this release has ${release.krillVersion}`,
      {
        hint: `nothing was changed; Krill cannot read the data of a later version. Build a release with Krill ${krillVersion}, as docs/which-krill.md shows`,
      },
    );
  }
  await keepFromMappingKeys(join(data, layout.signers));
  const configuration = join(work, 'krill.conf');
  await writeFile(configuration, krillConf(settings), { mode: 0o600 });
  const { code, outputTail } = await runContainer(containers, {
    name: `krill-upgrade-${process.pid}`,
    image: release.images.krill,
    argv: ['krill', '--config', confPath],
    env: { HOME: '/tmp', KRILL_UPGRADE_ONLY: '1' },
    // The unpacked files belong to root.
    user: '0:0',
    capabilities: [],
    mounts: [writable(data, '/var/krill/data'), readable(configuration, confPath), tmpfs('/tmp')],
    memoryBytes: settings.limits.krillMiB * mebibyte,
    pids: limits.krillPids,
    nofile: limits.nofile,
    stopSignal: 'SIGTERM',
    stopGraceSeconds: 2,
    isOffline: true,
    health: null,
  });
  // The data is untrusted and root edits the result, so no symbolic link may remain.
  await removeLinks(data);
  if (code === 0) return;
  const from = krillVersion === null ? '' : ` ${krillVersion}`;
  throw new UserError(
    `Krill ${release.krillVersion} cannot take over the data of Krill${from}: ${reasonIn(outputTail)}`,
    { hint: 'nothing was changed; the old Krill can go on with its data' },
  );
}

/**
 * Before Krill 0.10 there was no list of keys. Krill 0.16.1 first writes one in its own format, then
 * takes it for an old one and fails. If the directory is not empty, Krill writes the list later.
 */
async function keepFromMappingKeys(signers: string): Promise<void> {
  if ((await orWhenMissing([], readdir(signers))).length > 0) return;
  await mkdir(signers, { recursive: true });
  await writeFile(join(signers, 'version'), '"0.9.0"');
}

const confPath = '/etc/krill.conf';

/** Krill needs a token, but it exits before it listens. */
const krillConf = ({ domains }: ClusterSettings): string => `
data_dir = "/var/krill/data/"
log_type = "stderr"
pid_file = "/tmp/krill.pid"
service_uri = "https://${domains.krill}/"
admin_token = "unused"
bgp_riswhois_enabled = false
unix_socket_enabled = false
`;

const genericPrefix =
  /^(?:Krill failed to start: |Upgrade data migration failed with error: |Upgrade preparation failed because of: )+/;

/** The last error in Krill's log, without what is said about every failure. */
function reasonIn(log: string): string {
  const errors = [...log.matchAll(/^\S+ \S+ \[ERROR\] (.+)$/gm)];
  return errors.at(-1)?.[1]?.replace(genericPrefix, '') ?? (log.trim().split('\n').at(-1) || '?');
}
