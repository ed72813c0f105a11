import { expect } from '@jest/globals';
import type { Lab, LabHost } from '@krillmanager/testkit/lab';
import type { Cluster } from '../harness/cluster.ts';
import { fetchContinuously, listContinuously } from './client.ts';

export interface Disturbance {
  readonly requests: number;
  readonly failures: readonly string[];
}

/** Sends requests to every host over both transports, one after the other, while `work` runs. */
export async function whileAsking(
  cluster: Cluster,
  hosts: readonly LabHost[],
  work: () => Promise<unknown>,
): Promise<Disturbance> {
  const clients = hosts
    .map((host) => cluster.ip(host))
    .flatMap((ip) => [fetchContinuously(ip, cluster.authority), listContinuously(ip)]);
  const done = await work().then(
    () => null,
    (error: unknown) => error,
  );
  const results = await Promise.all(clients.map((client) => client.stop()));
  if (done !== null) throw done;
  return {
    requests: results.reduce((sum, { requests }) => sum + requests, 0),
    failures: results.flatMap(({ failures }) => failures),
  };
}

/** Fails if a request fails during an operator's task. It prints the figures for the manual. */
export async function expectUndisturbed(
  task: string,
  ...asking: Parameters<typeof whileAsking>
): Promise<void> {
  const beganMs = performance.now();
  const { requests, failures } = await whileAsking(...asking);
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  process.stdout.write(
    `${task}: ${seconds} s, ${failures.length} of ${requests} requests failed\n`,
  );
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(0);
}

const askKrill = `curl -sk -o /dev/null -w '%{http_code}' -m 70 \
  --resolve krill.lab:443:127.0.0.1 https://krill.lab/health || true`;

/** Asks for Krill's health through the NGINX of a host while `work` runs. Returns all codes. */
export async function krillsCodes(
  lab: Lab,
  host: LabHost,
  work: Promise<unknown>,
): Promise<readonly string[]> {
  let isDone = false;
  const done = work.finally(() => {
    isDone = true;
  });
  const codes = new Set<string>();
  while (!isDone) codes.add(await lab.sh(host, askKrill));
  await done;
  return [...codes];
}
