/**
 * The files that a backup's configuration names were on its servers, which may all be lost.
 *
 * Invariant: no key of a login or a signer is dropped. Its file is on this server, comes from the
 * archive, or is reported as missing. An archive never chooses a path outside /etc/krillmanager.
 */
import { dirname, join } from 'node:path';
import { type Configuration, onVolume, paths, Secret } from '@krillmanager/core';
import { missingFiles } from '@krillmanager/trial/missing-files';

export interface NamedPath {
  readonly key: string;
  readonly path: string;
}

export interface ServerFiles {
  /** It names the paths of `files`. */
  readonly configuration: Configuration;
  /** The archive's copies of files that this server lacks, by the path that each one gets. */
  readonly files: ReadonlyMap<string, Secret>;
  /** Neither this server nor the archive has them, and the cluster cannot do without. */
  readonly missing: readonly NamedPath[];
  /** The program of `tls.dnsHook`, if this server lacks it. */
  readonly missingDnsHook: string | null;
  readonly notes: readonly string[];
}

/** Reads the archive's copy of a file of the volume. */
type ReadArchive = (path: string) => Promise<string | null>;

const ownDirectory = dirname(paths.configuration);

/** Restored files go here, not to their former paths: certbot, for one, refuses a directory that it has not made. */
const restoredDirectory = join(ownDirectory, 'restored');

const fromAcmeAccount = (field: 'authority' | 'eabKey') => async (read: ReadArchive) =>
  (JSON.parse((await read(onVolume.acmeAccount)) ?? '{}')[field] ?? null) as string | null;

/** The archived files as [section, key, file name, reader]. Those of one group must match, so they come together. */
const archivedFiles = [
  [['krill', 'secretsFile', 'secrets.toml', (read: ReadArchive) => read(onVolume.krillSecrets)]],
  [
    ['tls', 'certificate', 'chain.pem', (read: ReadArchive) => read(onVolume.certificate)],
    ['tls', 'key', 'key.pem', (read: ReadArchive) => read(onVolume.certificateKey)],
  ],
  [['tls', 'authority', 'acme-ca.pem', fromAcmeAccount('authority')]],
  [['tls', 'eabKeyFile', 'eab-key', fromAcmeAccount('eabKey')]],
] as const;

/** Finds each file that the configuration of a backup needs on this server. It writes nothing. */
export async function findServerFiles(
  former: Configuration,
  readArchive: ReadArchive,
): Promise<ServerFiles> {
  const { adminTokenFile, ...krill } = former.krill;
  const sections = { krill, tls: { ...former.tls } };
  const files = new Map<string, Secret>();
  const missing = [...(await findMissingKrillFiles(former))];
  const notes = adminTokenFile === undefined ? [] : [tokenFileDropped];
  for (const group of archivedFiles) {
    const formerPaths = group.flatMap(
      ([section, name]) => Reflect.get(former[section], name) ?? [],
    );
    if ((await missingFiles(formerPaths)).length === 0) continue;
    for (const [section, name, fileName, readCopy] of group) {
      const [key, path] = [`${section}.${name}`, String(Reflect.get(former[section], name))];
      const copy = await readCopy(readArchive);
      if (copy === null) {
        missing.push({ key, path });
        continue;
      }
      // The manual appends new users to this file, so it keeps its usual path.
      const keepsPath = name === 'secretsFile' && dirname(path) === ownDirectory;
      const newPath = keepsPath ? path : join(restoredDirectory, fileName);
      Reflect.set(sections[section], name, newPath);
      files.set(newPath, new Secret(copy));
      notes.push(
        `${key}: ${path} comes from the backup${newPath === path ? '' : `, as ${newPath}`}`,
      );
    }
  }
  const hook = former.tls.mode === 'acme' ? former.tls.dnsHook : undefined;
  const [missingDnsHook = null] = await missingFiles(hook === undefined ? [] : [hook]);
  return {
    configuration: { ...former, ...sections },
    files,
    missing,
    missingDnsHook,
    notes: [...notes, ...(await describeTargets(former))],
  };
}

const tokenFileDropped =
  "krill.adminTokenFile is dropped: Krill keeps the administrator's token of the backup";

/** Krill sees only `krill.files` of its server. An empty directory there does not make a signer work. */
export async function findMissingKrillFiles({
  krill: { files = [], settings = {}, environment = {} },
}: Configuration): Promise<readonly NamedPath[]> {
  const signers = Array.isArray(settings['signers']) ? settings['signers'] : [];
  const signerFiles = signers
    .flatMap((signer) => Object.entries(Object(signer)))
    .filter(([name]) => name.endsWith('_path'))
    .map(([, path]) => ({ key: 'krill.settings.signers', path: String(path) }));
  const loginFiles = (environment['KRILL_HTTPS_ROOT_CERTS']?.split(':') ?? []).map((path) => ({
    key: 'krill.environment',
    path,
  }));
  const isBelowFiles = ({ path }: NamedPath): boolean =>
    files.some((entry) => path.startsWith(join(entry, '/')));
  const needed = [
    ...files.map((path) => ({ key: 'krill.files', path })),
    ...[...signerFiles, ...loginFiles].filter(isBelowFiles),
  ];
  const absent = await missingFiles(needed.map(({ path }) => path));
  return needed.filter(({ path }) => absent.includes(path));
}

/** Notes on backup and log targets. Their keys stay: the service runs without them, and `status` reports failures. */
async function describeTargets({ backup, log }: Configuration): Promise<readonly string[]> {
  const directories = backup.directory === paths.backups ? [] : [backup.directory];
  const remotes = Object.entries({ 'backup.remote': backup.remote, 'log.remote': log.remote });
  return [
    ...(await missingFiles(directories)).map(
      (path) =>
        `backup.directory stays ${path}, which this server lacks: if it is a mount, mount it`,
    ),
    ...remotes
      .filter(([, remote]) => remote !== undefined)
      .map(([key, remote]) => `${key} stays "${remote}": each server needs rclone and rclone.conf`),
  ];
}

export const describeMissing = ({ key, path }: NamedPath): string =>
  path.startsWith(`${paths.volume}/`)
    ? `${key}: ${path} was on the volume, and is in no backup: form the cluster without the wizard, put it there, and run "krillmanager restore"`
    : `${key}: ${path} is neither on this server nor in the backup: put it on ${key === 'krill.secretsFile' ? 'this' : 'each'} server`;
