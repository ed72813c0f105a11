import { expect, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';

const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

/** Tests for a healthy cluster of three, in which the account `nobody` takes our ports. */
export function withstandsImpostors(cluster: Cluster): void {
  const { lab } = cluster;
  const listenAsNobody = (port: number): string =>
    `mkdir -p /tmp/answers; systemd-run -q --collect -u impostor --uid=nobody /usr/bin/python3 -m http.server -d /tmp/answers ${port}`;
  const awaitFault = (host: LabHost, code: string) =>
    eventually(
      async () => (await cluster.status(host)).faults?.find((fault) => fault.code === code),
      (fault) => fault !== undefined,
      2 * minuteMs,
    );

  test('keeps serving if another account claims a higher epoch on port 9655', async () => {
    await lab.sh(
      'h3',
      `mkdir -p /tmp/answers; cd /tmp/answers
      curl -s localhost:9655/status | jq '.cluster.epoch += 1 | .nodes = [.ip]' >status
      curl -s localhost:9655/heartbeats | jq '.cluster.epoch += 1' >heartbeats
      systemctl stop krillmanager-agent; ${listenAsNobody(9655)}`,
    );
    for (const host of hosts.slice(0, 2)) {
      await awaitFault(host, 'node-unverified');
      expect(await lab.sh(host, 'curl -s localhost:9655/ready')).toContain('"ready":true');
    }
    await lab.sh('h3', 'systemctl start krillmanager-agent');
    expect((await awaitFault('h3', 'port-taken'))?.what).toContain('9655');
    await lab.sh('h3', 'systemctl stop impostor');
    await cluster.awaitHealthy();
    await lab.sh('h3', 'setpriv --reuid=65534 --regid=65534 --clear-groups krillmanager certs');
  });

  test('answers all calls to Krill if another program has port 3000 of a spare node', async () => {
    const { krill } = await cluster.awaitHealthy();
    const spare = krill.node === cluster.ip('h3') ? 'h2' : 'h3';
    await lab.sh(spare, listenAsNobody(3000));
    expect(await awaitFault('h1', 'port-taken')).toMatchObject({
      nodes: [cluster.ip(spare)],
      what: expect.stringContaining('3000'),
    });
    const label = () => lab.sh(spare, `docker node inspect self -f '{{.Spec.Labels.krill}}'`);
    await eventually(label, (value) => value.trim() === 'port-taken', minuteMs);
    const calls = `for _ in $(seq 20); do curl -skm5 -o /dev/null -w '%{http_code} ' https://krill.lab/health; done`;
    const isReloaded = `grep -q ' backup;' ${paths.serving}/nginx.conf && grep -F "$(curl -s 127.0.0.1:9656/healthz)" ${paths.serving}/nginx.conf`;
    for (const host of hosts) {
      await eventually(() => lab.sh(host, isReloaded), Boolean, minuteMs);
      expect(await lab.sh(host, `sleep 1; ${calls}`)).toBe('200 '.repeat(20));
    }
    await lab.sh(spare, 'systemctl stop impostor');
    await eventually(label, (value) => value.trim() !== 'port-taken', minuteMs);
    expect((await cluster.awaitHealthy()).krill).toEqual(krill);
  });
}
