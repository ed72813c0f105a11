// main.ts CAS ROAS: runs the node of "scripts/quickstart --local" until SIGTERM. It prints its
// result at once, when rpki-client has found all ROAs.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { minuteMs } from '@krillmanager/core';
import { type Validation, validate } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import { startLocalNode } from './local-node.ts';

async function publish(cas: number, roas: number, ends: AsyncDisposableStack): Promise<void> {
  const { path } = ends.use(await mkdtempDisposable(`${tmpdir()}/krillmanager-local-`));
  const { krill, uris, repository } = await startLocalNode(path, { cas, roas: roas / cas }, ends);
  const hasAll = ({ vrps, log }: Validation) => vrps.length === roas && !log.includes('fallback');
  const over = (transport: 'rrdp' | 'rsync') =>
    eventually(
      () => validate('rpki-client', transport, repository),
      hasAll,
      5 * minuteMs,
      ({ log }) => log,
    );
  await over('rrdp');
  const { vrps } = await over('rsync');
  const krillc = execFileSync('sh', ['-c', 'command -v krillc'], { encoding: 'utf8' }).trim();
  process.stdout.write(`
✓ rpki-client says: ${vrps.length} valid ROA payloads over RRDP and over rsync, such as ${vrps[0]}

This is no cluster. Krill, krillsync, NGINX and rsyncd run as plain processes on loopback, with weak keys.
There is no failover, and no "krillmanager" command. Look around:
  curl --cacert ${repository.authority} ${uris.rrdp}
  rsync --list-only ${uris.rsync}
  ${krillc} --server unix://${krill.socket} list
The TAL is ${repository.tal}
`);
}

{
  await using ends = new AsyncDisposableStack();
  const stopped = once(process, 'SIGTERM');
  await Promise.race([publish(Number(process.argv[2]), Number(process.argv[3]), ends), stopped]);
  await stopped;
}
// A wait for the validator may be left.
process.exit();
