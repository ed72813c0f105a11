// npm brings the sources, but no release. This builds one with the scripts of a clone, and installs it.
// npm leaves out each lock file unless package.json names it as an entry point. So "browser" does.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline/promises';

const sources = join(import.meta.dirname, '..');
const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
// Node runs no TypeScript below node_modules, and pnpm would replace what npm has installed.
const workspace = join(cache, 'krillmanager/npm-build');

const { version } = JSON.parse(readFileSync(join(sources, 'package.json'), 'utf8'));
const packageFile = `dist/krillmanager_${version}*.deb`;
const steps = [
  ['scripts/bootstrap hosts', 'install compilers, Docker and GlusterFS with apt'],
  ['scripts/build', 'compile Krill, and build the release'],
  ['scripts/package', 'make the Debian package'],
  [`apt-get install --yes ./${packageFile}`, 'install it, and start Docker and GlusterFS'],
];

const offer = `The release of Krill Manager is not installed on this machine. These steps build and install one:
${steps.map(([command, purpose], at) => `  ${at + 1}. ${purpose}: ${command}`).join('\n')}
The first build takes about 28 CPU minutes, and downloads from Debian, npm and crates.io.
All nodes need the same build. If another server has one, install its package here instead.
`;

const print = (text) => process.stderr.write(text);

function fail(what, remedy, exitCode = 1) {
  print(`✗ ${what}\n  ${remedy}\n`);
  process.exit(exitCode);
}

/** Whether the command is `init`. Its options, with their values, may come before it. */
export function isInit(argv) {
  const takesValue = /^--(config|slave-ips|master|join-secret-file|wait|wait-slaves|advertise)$/;
  const isValue = (word, previous) =>
    takesValue.test(previous) || (previous === '--slave' && word === '1');
  const command = argv.find((word, at) => !word.startsWith('-') && !isValue(word, argv[at - 1]));
  return command === 'init' && !argv.includes('--help') && !argv.includes('-h');
}

async function isConfirmed(argv) {
  if (argv.includes('--yes')) return true;
  if (argv.includes('--no-input') || !process.stdin.isTTY || !process.stderr.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await terminal.question('Build and install it now? [y/N] ').catch(() => '');
  terminal.close();
  return /^y(es)?$/i.test(answer.trim());
}

/** Returns when the release is installed. Otherwise it ends the process. */
export async function offerRelease(argv) {
  print(offer);
  if (argv.includes('--dry-run'))
    fail('init has no plan without a release', 'run it without --dry-run to build one');
  if (process.getuid() !== 0) fail('only root can install a release', 'run the command as root');
  const lockFile = join(sources, 'pnpm-lock.yaml');
  if (!existsSync(lockFile))
    fail(`${lockFile} is missing`, 'install with npm, or build in a clone: see docs/install.md');
  if (!(await isConfirmed(argv)))
    fail('the build needs a confirmation', 'nothing was changed; add --yes to confirm', 3);

  rmSync(workspace, { recursive: true, force: true });
  const filter = (path) =>
    path === sources || !['node_modules', 'dist', '.git'].includes(basename(path));
  cpSync(sources, workspace, { recursive: true, filter });
  const { KRILLMANAGER_TRIAL: _, ...inherited } = process.env;
  // scripts/package would ask git for a date.
  const date = String(Math.floor(statSync(lockFile).mtimeMs / 1000));
  const env = { SOURCE_DATE_EPOCH: date, DEBIAN_FRONTEND: 'noninteractive', ...inherited };
  for (const [at, [command, purpose]] of steps.entries()) {
    print(`[${at + 1}/${steps.length}] ${purpose} …\n`);
    // Standard output belongs to init, which may print JSON.
    const { status } = spawnSync('sh', ['-c', command], {
      cwd: workspace,
      env,
      stdio: ['ignore', 2, 2],
    });
    if (status !== 0)
      fail(`"${command}" has failed in ${workspace}`, 'fix the error above, and run init again');
  }
  const [built] = globSync(packageFile, { cwd: workspace });
  print(`The release is installed. For your other servers, copy ${join(workspace, built)}\n\n`);
}
