import { readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { paths, type Release, UserError, usageError } from '@krillmanager/core';
import { hashFile } from '../files/hash-file.ts';

interface ImageList {
  readonly archive: string;
  readonly sha256: string;
  readonly images: Release['images'];
  readonly versions: { readonly krill: string };
  readonly packages: InstalledRelease['packages'];
  readonly replacedPins: InstalledRelease['replacedPins'];
  readonly patches: { readonly krill: readonly string[] };
  readonly builds: { readonly krill: string };
}

export interface InstalledRelease extends Release {
  /** The names of our patches in Krill. */
  readonly krillPatches: readonly string[];
  /** Such as 0.16.1, 0.16.1+3f2a9c1b or 0.17.0+given.5d41402a. */
  readonly krillBuild: string;
  /** The Debian packages in its images, with their versions. */
  readonly packages: Readonly<Record<string, string>>;
  /** The pinned versions that Debian no longer offered at the build. */
  readonly replacedPins: Readonly<Record<string, string>>;
  /** The date of these packages. */
  readonly refreshed: string;
  readonly directory: string;
  readonly templates: string;
  /** The archive with all images, after a check of its digest. */
  readonly imageArchive: () => Promise<string>;
}

/**
 * The release that is installed on this machine.
 * @throws UserError if there is none, if it is incomplete, or if it is older than {@link previousVersion}
 */
export async function installedRelease(root: string = paths.release): Promise<InstalledRelease> {
  try {
    const directory = await realpath(root);
    const { version, release, refreshed } = await json<
      Pick<InstalledRelease, 'version' | 'release' | 'refreshed'>
    >(directory, 'release.json');
    refuseOlder(version, release);
    const list = await json<ImageList>(directory, 'images.json');
    return {
      version,
      release,
      images: list.images,
      krillVersion: list.versions.krill,
      krillPatches: list.patches.krill,
      krillBuild: list.builds.krill,
      packages: list.packages,
      replacedPins: list.replacedPins,
      refreshed,
      directory,
      templates: join(directory, 'templates'),
      imageArchive: () => checkedArchive(join(directory, list.archive), list.sha256),
    };
  } catch (cause) {
    if (cause instanceof UserError) throw cause;
    throw new UserError(`no complete release is installed below ${root}`, {
      hint: 'install the package krillmanager, or unpack krillmanager-VERSION.tar.gz and run its "install"',
      cause,
    });
  }
}

/** The only earlier release whose agents work beside these. scripts/release/check-upgrade has it, too. */
const previousVersion = '2.0.0';

function refuseOlder(version: string, release: string): void {
  if (version.localeCompare(previousVersion, 'en', { numeric: true }) >= 0) return;
  throw usageError(
    `release ${release} is too old: a cluster can go back only to ${previousVersion}`,
    `nothing was changed; go back to ${previousVersion} first, and let its "krillmanager upgrade FILE" go further`,
  );
}

const json = async <T>(directory: string, name: string): Promise<T> =>
  JSON.parse(await readFile(join(directory, name), 'utf8')) as T;

async function checkedArchive(path: string, sha256: string): Promise<string> {
  if ((await hashFile(path)) === sha256) return path;
  throw new UserError(`${path} is not the archive that this release was made with`, {
    hint: 'install the release again',
  });
}
