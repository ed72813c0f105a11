import { minuteMs } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import type { DrillFault, Scene } from './faults.ts';

const ca = 'benchmark-0';
const prefix = '10.0.0.0/24';

/** The audit takes a change for one that is on its way for two minutes, and rests for two more. */
const reportTimeoutMs = 6 * minuteMs;

const krillc = ({ cluster, hosts }: Scene, line: string) =>
  cluster.krillc(hosts[0], ...line.split(' '));

/** Waits until a validator lacks the CA's ROAs, and records whether `status` names that. */
async function judgeStatus({ cluster, hosts: [host], history }: Scene): Promise<void> {
  const find = () => cluster.vrpsOn(host);
  await eventually(find, (vrps) => !vrps.some((each) => each.startsWith(prefix)), 2 * minuteMs);
  const isNamed = await eventually(
    async () => (await cluster.status(host)).faults?.some(({ code }) => code === 'roas-invalid'),
    Boolean,
    reportTimeoutMs,
  ).catch(() => false);
  history.record({ kind: 'disagreed', isNamed: isNamed === true });
}

const byParent = (name: string, take: string, giveBack: string): DrillFault => ({
  name,
  isAlone: true,
  strike: async (scene) => {
    await krillc(scene, `children ${take} --ca testbed --child ${ca}`);
    await judgeStatus(scene);
    return async () => {
      await krillc(scene, `children ${giveBack} --ca testbed --child ${ca}`);
      await krillc(scene, `parents refresh --ca ${ca}`);
    };
  },
});

/** Faults after which validators and Krill may disagree, while all servers work. */
export const disagreements: readonly DrillFault[] = [
  byParent('parent-revokes', 'suspend', 'unsuspend'),
  byParent('parent-shrinks', 'update --ipv4 10.0.0.0/25', `update --ipv4 ${prefix}`),
  {
    name: 'restore-older',
    targets: ({ managers }) => managers,
    isAlone: true,
    strike: async (scene) => {
      const { command, hosts } = scene;
      await command(hosts[0], 'krillmanager backup --yes /root/older.tgz');
      await krillc(scene, `keyroll init --ca ${ca}`);
      await scene.cluster.krillc('h1', 'roas', 'update', '--ca', ca, '--add', `${prefix} => 69999`);
      return () => command(hosts[0], 'krillmanager restore --yes /root/older.tgz');
    },
  },
];
