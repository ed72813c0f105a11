import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir, machine, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Bundle } from './bundle.ts';

/**
 * Node needs this library, which neither a plain Debian server nor our images have. A release has
 * it beside the executable, so that an upgrade needs no new package.
 */
export const libatomic = `/usr/lib/${machine()}-linux-gnu/libatomic.so.1`;

// This saves memory. On a machine with few processors, parallel garbage collection also costs time.
const execArgv = ['--max-semi-space-size=2', '--single-threaded-gc'];
/** Without a fixed seed V8 would compile the same program to other bytes each time. */
const fixedSeed = '--random-seed=1';

/** Writes one executable that contains the running Node and the bundle. */
export function makeExecutable({ chunks, workers }: Bundle, output: string): void {
  const scratch = mkdtempSync(join(tmpdir(), 'krillmanager-build-'));
  // Relative paths, because the executable contains them and must not name paths of this machine.
  const main = 'load-chunks.cjs';
  const caches = Object.keys(chunks).map((name) => `${name}.cache`);
  const assets = [...Object.keys({ ...chunks, ...workers }), ...caches];
  const settings = {
    main,
    executable: preparedNode(),
    output: resolve(`${output}.part`),
    assets: Object.fromEntries(assets.map((name) => [name, name])),
    disableExperimentalSEAWarning: true,
    execArgvExtension: 'none',
    execArgv,
  };
  const node = (...argv: string[]) =>
    execFileSync(process.execPath, argv, { cwd: scratch, stdio: 'pipe', encoding: 'utf8' });
  try {
    const files = { ...chunks, ...workers, 'sea.json': JSON.stringify(settings) };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(scratch, name), text);
    copyFileSync(join(import.meta.dirname, main), join(scratch, main));
    // V8 takes a cache only with the options with which it was made.
    node(fixedSeed, ...execArgv, main, ...Object.keys(chunks));
    node(fixedSeed, '--build-sea', 'sea.json');
    renameSync(settings.output, output);
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/** A stripped copy of the running Node, which looks for libraries in its own directory first. */
function preparedNode(): string {
  const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'krillmanager');
  const prepared = join(cache, `node-${process.version}-${process.arch}`);
  if (existsSync(prepared)) return prepared;
  mkdirSync(cache, { recursive: true });
  const unfinished = `${prepared}.${process.pid}`;
  execFileSync('/usr/bin/strip', ['--strip-unneeded', '-o', unfinished, process.execPath]);
  execFileSync('patchelf', ['--set-rpath', '$ORIGIN', unfinished]);
  renameSync(unfinished, prepared);
  return prepared;
}
