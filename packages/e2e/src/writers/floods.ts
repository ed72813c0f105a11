import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mebibyte, minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { strangersQuery } from '@krillmanager/testkit/outside-publisher';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { Cluster } from '../harness/cluster.ts';

interface Flood {
  readonly path: string;
  readonly bytes: number;
  /** At each node. */
  readonly uploads: number;
  readonly curl: string;
}

const large = { path: 'rfc8181/testbed', bytes: 120 * mebibyte, uploads: 8 };
const unsized = "-H 'Transfer-Encoding: chunked'";

export const floods: Readonly<Record<string, Flood>> = {
  'large bodies': { ...large, curl: '--http1.1' },
  'chunked bodies': { ...large, curl: `--http1.1 ${unsized}` },
  'HTTP/2 bodies without a length': { ...large, curl: "--http2 -H 'Content-Length:'" },
  'medium bodies': { ...large, bytes: 9_000_000, uploads: 100, curl: '--http1.1' },
  'slow, small bodies': {
    ...large,
    bytes: 120_000,
    uploads: 300,
    curl: '--http1.1 --limit-rate 8k',
  },
  'provisioning messages': {
    path: 'rfc6492/testbed',
    bytes: 9_000_000,
    uploads: 50,
    curl: '--http1.1',
  },
  'calls of the API': { path: 'api/v1/cas', bytes: 9_000_000, uploads: 50, curl: '--http2' },
};

/** One host sends it to all nodes at once. @returns the status of each answer */
export async function sendFlood(
  cluster: Cluster,
  sender: LabHost,
  nodes: readonly LabHost[],
  { path, bytes, uploads, curl }: Flood,
): Promise<readonly number[]> {
  const file = join(temporaryDirectory(), 'body');
  writeFileSync(file, strangersQuery(bytes));
  await cluster.lab.push(sender, file, '/srv/body').finally(() => rmSync(file));
  await cluster.lab.push(sender, cluster.authority, '/srv/authority.pem');
  const parallel = `--parallel --parallel-immediate --parallel-max ${uploads}`;
  const commands = nodes.map(
    (node) =>
      `curl -s --cacert /srv/authority.pem -m 120 ${parallel} ${curl} -X POST -T /srv/body -w '\\nstatus %{http_code}\\n' --resolve krill.lab:443:${cluster.ip(node)} 'https://krill.lab/${path}?[1-${uploads}]' >/srv/${node}.out &`,
  );
  const output = await cluster.lab.sh(
    sender,
    `${commands.join('\n')} wait; cat /srv/h*.out; rm /srv/h*.out`,
    { timeoutMs: 3 * minuteMs },
  );
  return [...output.matchAll(/^status (\d+)$/gm)].map(([, status]) => Number(status));
}
