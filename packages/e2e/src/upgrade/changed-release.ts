import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { ownRelease } from '../harness/cluster.ts';

/** Shell commands that break a part of a release, in its directory. */
const faults = {
  none: ':',
  agent:
    "sed -i 's|^ExecStart=.*|ExecStart=/bin/true|' {,templates/}units/krillmanager-agent.service",
  // Its container gets the image of rsyncd, which has no NGINX.
  nginx: `ref=$(sed -n 's/.*"rsyncd": "\\([^"]*\\)".*/\\1/p' images.json)
    sed -i "s|\\"nginx\\": \\"127[^\\"]*\\"|\\"nginx\\": \\"$ref\\"|" images.json`,
} as const;

const script = `
tar -xzf "$1" -C "$2"
cd "$2"/krillmanager-*
eval "$4"
hash=$(sha256sum krillmanager | cut -c 1-12)
sed -Ei 's/("version":")[^"]*/\\1'"$3"'/; s/("release":")[^"]*/\\1'"$3-$hash"/ release.json
tar -cf - -C .. "\${PWD##*/}" | gzip --fast >"$5"
echo "$3-$hash"`;

/**
 * Makes another release from the archive of this checkout.
 * @returns its name, and the path of its archive
 */
export async function changedRelease(version: string, fault: keyof typeof faults = 'none') {
  const archive = ownRelease();
  const work = temporaryDirectory();
  const file = join(tmpdir(), `krillmanager-${version}.tar.gz`);
  try {
    const argv = ['-euc', script, 'bash', archive, work, version, faults[fault], file];
    const { code, stdout, stderr } = await runProgram('bash', argv, {
      env: process.env,
      timeoutMs: 300_000,
    });
    if (code !== 0) throw new Error(`no release ${version}: ${stderr}`);
    return { name: stdout.trim(), file };
  } finally {
    rmSync(work, { recursive: true });
  }
}
