import { beforeAll, describe, expect, test } from '@jest/globals';
import { paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from './cluster.ts';

const timeoutMs = 60_000;
const log = `${paths.accessLogs}/nginx.log`;

export async function rotateLogs({ lab }: Cluster, hosts: readonly LabHost[]): Promise<void> {
  const rotate = async (host: LabHost): Promise<void> => {
    // The agent rotates a log whose first line is from an earlier day.
    await lab.sh(host, `echo '192.0.2.1 [2020-01-01T00:00:00.000+00:00] rrdp.lab' >${log}`);
    const request = `curl -sk -o /dev/null https://rrdp.lab/rotated; head -1 ${log}`;
    const isNew = (line: string): boolean => line.includes('/rotated');
    await eventually(() => lab.sh(host, request), isNew, timeoutMs);
  };
  await Promise.all(hosts.map(rotate));
}

/** What happens to every server in its first night. The proofs after these run in that state. */
export function describeRotatedLogs(cluster: Cluster, hosts: readonly LabHost[]): void {
  const { lab } = cluster;

  /** Signals NGINX's master process on h3, and waits for new workers. */
  async function startsWorkersAfter(signal: 'HUP' | 'KILL'): Promise<void> {
    const newest = () => lab.sh('h3', 'pgrep --newest --full "^nginx: worker"').then(Number);
    const before = await lab.sh('h3', 'pgrep --full "^nginx: worker"');
    await lab.sh('h3', `pkill -${signal} --full "^nginx: master"`);
    await eventually(newest, (pid) => !before.split('\n').includes(`${pid}`), timeoutMs);
  }

  describe('after the logs were rotated', () => {
    beforeAll(() => rotateLogs(cluster, hosts));

    test('NGINX can load its files again', async () => {
      await startsWorkersAfter('HUP');
      expect(await lab.sh('h3', 'docker logs krillmanager-nginx 2>&1')).not.toContain('[emerg]');
    });

    test('Docker itself restarts an NGINX that crashes', async () => {
      await startsWorkersAfter('KILL');
      // A start by the agent is not counted.
      const restarts = "docker inspect -f '{{.RestartCount}}' krillmanager-nginx";
      expect(Number(await lab.sh('h3', restarts))).toBeGreaterThan(0);
      await cluster.awaitHealthy();
    });
  });
}
