import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { libatomic } from './executable.ts';
import { fileSha256, sha256 } from './step.ts';

const imagesLock = 'docker/images.lock.json';
const manual = 'docs/krillsync.1';
const pages = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'docs'];

export type Parts = {
  readonly version: string;
  /** The version, with the suffix of its Krill. */
  readonly name: string;
  readonly executable: string;
  /** The archive of container images. Its description lies beside it and ends in .json. */
  readonly images: string;
};

/** The identity of a release: its name and the first 12 digits of the executable's hash. */
export function releaseId({ name, executable }: Parts): string {
  return `${name}-${fileSha256(executable).slice(0, 12)}`;
}

const descriptionOf = (images: string): string => images.replace(/\.tar$/, '.json');

/** Each name has the hash of its inputs, among them the versions of Debian's packages that were installed. */
export function imageNames(images: string): string {
  return Object.values(JSON.parse(readFileSync(descriptionOf(images), 'utf8')).images).join(' ');
}

/** Such as "+krill0.16.1" or "+krill0.17.0.given.5d41402a". It is empty for the patched Krill. */
export function krillSuffix(images: string): string {
  const { patches, builds } = JSON.parse(readFileSync(descriptionOf(images), 'utf8'));
  // The version of a Debian package takes no hyphen.
  return patches.krill.length > 0 ? '' : `+krill${builds.krill.replaceAll(/[+-]/g, '.')}`;
}

/**
 * A hash of everything in the archive. The names of the images contain the hash of their inputs.
 */
export function releaseInputs(parts: Parts): string {
  const single = pages.filter((page) => page !== 'docs');
  const files = [
    ...filesIn('templates'),
    ...filesIn('docs'),
    ...single,
    ...filesIn('scripts/release'),
    libatomic,
  ];
  const contents = files.map((file) => `${file} ${statSync(file).mode} ${fileSha256(file)}`);
  return sha256(releaseId(parts), parts.images, ...contents);
}

/** Packs krillmanager-VERSION.tar.gz. */
export function packRelease(parts: Parts, output: string): void {
  const staging = mkdtempSync('dist/.release-');
  try {
    const top = `krillmanager-${parts.name}`;
    layOut(parts, join(staging, top));
    // The images are half of the archive and seldom change. So they are compressed once, and the
    // result is kept beside them. Compressed parts of a tar, joined in order, are a valid
    // compressed tar.
    const images = `${parts.images}.${parts.name}.gz`;
    if (!existsSync(images)) compress(staging, [`${top}/images.tar`], images);
    const others = readdirSync(join(staging, top)).filter((name) => name !== 'images.tar');
    compress(staging, others.map((name) => `${top}/${name}`).sort(), `${staging}/others`);
    shell('cat "$1" "$2" >"$3" && head -c 1024 /dev/zero | gzip >>"$3"', [
      images,
      `${staging}/others`,
      `${output}.part`,
    ]);
    renameSync(`${output}.part`, output);
  } finally {
    rmSync(staging, { recursive: true });
  }
}

// Cuts the last 1024 bytes, the two empty blocks that end a tar. They follow the last part only.
function compress(directory: string, members: readonly string[], output: string): void {
  const archive =
    'tar -b1 --dereference --owner=0 --group=0 --numeric-owner --mode=go=rX,u+w --sort=name -cf -';
  const program = existsSync('/usr/bin/pigz') ? 'pigz --fast' : 'gzip --fast';
  const script = `out=$1; shift; ${archive} -C "$@" | head -c -1024 | ${program} >"$out"`;
  // Another build on this machine may write the same file.
  const part = `${output}.${process.pid}`;
  shell(script, [part, directory, ...members]);
  renameSync(part, output);
}

function shell(script: string, words: readonly string[]): void {
  // If its input is a socket, bash takes itself for a remote shell and reads the user's settings.
  const stdio = ['ignore', 'inherit', 'inherit'] as const;
  execFileSync('bash', ['-o', 'pipefail', '-euc', script, 'bash', ...words], { stdio: [...stdio] });
}

function layOut(parts: Parts, top: string): void {
  mkdirSync(top);
  // Links instead of copies, because each file has a hundred megabytes. tar follows the links.
  symlinkSync(resolve(parts.executable), join(top, 'krillmanager'));
  symlinkSync(resolve(parts.images), join(top, 'images.tar'));
  cpSync(libatomic, join(top, basename(libatomic)), { dereference: true });
  cpSync(descriptionOf(parts.images), join(top, 'images.json'));
  cpSync('templates', join(top, 'templates'), { recursive: true });
  cpSync('templates/units', join(top, 'units'), { recursive: true });
  cpSync('scripts/release', top, { recursive: true });
  cpSync(manual, join(top, basename(manual)));
  // The messages of the program name pages, so each server has them.
  for (const page of pages) cpSync(page, join(top, page), { recursive: true });
  const { refreshed } = JSON.parse(readFileSync(imagesLock, 'utf8')).base;
  const release = { version: parts.version, release: releaseId(parts), refreshed };
  writeFileSync(join(top, 'release.json'), `${JSON.stringify(release)}\n`);
}

function filesIn(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
}

export function packageVersion(): string {
  return (JSON.parse(readFileSync('package.json', 'utf8')) as { version: string }).version;
}
