import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, machine, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Bundle } from './bundle.ts';

/**
 * Node needs this library, which neither a plain Debian server nor our images have. A release has
 * it beside the executable, so that an upgrade needs no new package.
 */
export const libatomic = `/usr/lib/${machine()}-linux-gnu/libatomic.so.1`;

/** Writes one executable that contains the running Node and the bundle. */
export function makeExecutable({ main, workers }: Bundle, output: string): void {
  const scratch = mkdtempSync(join(tmpdir(), 'krillmanager-build-'));
  const settings = {
    // A relative path, because the executable contains it and must not name paths of this machine.
    main: 'main.cjs',
    executable: preparedNode(),
    output: resolve(`${output}.part`),
    assets: Object.fromEntries(Object.keys(workers).map((name) => [name, name])),
    disableExperimentalSEAWarning: true,
    execArgvExtension: 'none',
    // This saves memory. On a machine with few processors, parallel garbage collection also costs
    // time.
    execArgv: ['--max-semi-space-size=2', '--single-threaded-gc'],
    useCodeCache: true,
  };
  try {
    const files = { ...workers, [settings.main]: main, 'sea.json': JSON.stringify(settings) };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(scratch, name), text);
    // Without a fixed seed V8 would compile the same program to other bytes each time.
    const command = ['--random-seed=1', '--build-sea', 'sea.json'];
    execFileSync(process.execPath, command, { cwd: scratch, stdio: 'pipe' });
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
