import { readFileSync } from 'node:fs';
import { expect } from '@jest/globals';
import { counts } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import type { Cluster } from '../harness/cluster.ts';
import { fetchNotification } from './client.ts';

const followsMs = 60_000;

export async function sessionAt(cluster: Cluster, host: LabHost): Promise<string | undefined> {
  const notification = await fetchNotification(cluster.ip(host), readFileSync(cluster.authority));
  return /session_id="([^"]+)"/.exec(notification)?.[1];
}

/**
 * Adds new ROAs until it is stopped. Krill may be away for a moment; what it took counts.
 * @param origin another one for each call, because Krill refuses a ROA that it has
 */
export function addRoas({ lab }: Cluster, hosts: readonly LabHost[], origin = 64990) {
  const [taken, unanswered]: [string[], string[]] = [[], []];
  const add = (prefix: string, turn: number) =>
    lab.tryExec(hosts[turn % hosts.length] ?? 'h1', [
      ...['krillc', 'roas', 'update', '--ca', 'benchmark-0'],
      ...['--add', `${prefix}-32 => ${origin}`],
    ]);
  let isStopped = false;
  const running = (async () => {
    for (let at = 0; !isStopped; at += 1) {
      const prefix = `10.0.${Math.floor(at / 256)}.${at % 256}/32`;
      const { code } = await add(prefix, at);
      if (code === 0) taken.push(`${prefix} => AS${origin}`);
      else unanswered.push(prefix);
      await new Promise((resolve) => setTimeout(resolve, counts.roaPauseMs));
    }
  })();
  return {
    stop: async (): Promise<readonly string[]> => {
      isStopped = true;
      await running;
      return taken;
    },
    /** What docs/upgrading.md asks for: a Krill without our patches may have done half of one. */
    repeatUnanswered: async (): Promise<void> => {
      for (const prefix of unanswered) {
        await eventually(
          () => add(prefix, 0),
          ({ code, stderr }) => code === 0 || stderr.includes('duplicate ROAs'),
          followsMs,
        );
      }
    },
  };
}

/** Every host serves this session, and the ROAs that Krill had at first and those that were added. */
export async function expectRoas(
  cluster: Cluster,
  hosts: readonly LabHost[],
  wanted: {
    /** Absent if the volume was down, so that a new one may have begun. */
    readonly session?: string | undefined;
    readonly first: number;
    readonly added: readonly string[];
  },
): Promise<void> {
  const { session, first, added } = wanted;
  const missing = (vrps: readonly string[]) => added.filter((roa) => !vrps.includes(roa));
  for (const host of hosts) {
    if ('session' in wanted) expect(await sessionAt(cluster, host)).toBe(session);
    // Krill may have taken more than it acknowledged, so the number alone proves nothing.
    const { vrps } = await eventually(
      () => cluster.validate(host, 'rpki-client', 'rrdp'),
      (validation) => missing(validation.vrps).length === 0,
      followsMs,
    );
    expect(vrps.length).toBeGreaterThanOrEqual(first + added.length);
  }
}
