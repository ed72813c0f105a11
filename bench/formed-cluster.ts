import { readFileSync } from 'node:fs';
import { Lab, labPlaceFromEnvironment } from '../packages/testkit/src/lab.ts';
import { eventually } from '../packages/testkit/src/until.ts';

/** The cluster that scripts/quickstart formed in the lab of LAB_DIR, LAB_NET and LAB_NET6. */
export async function formedCluster() {
  const place = labPlaceFromEnvironment(process.env);
  const lab = new Lab(place);
  const { hosts } = await lab.status();
  const token = await lab.sh('h1', 'cat /var/lib/krillmanager/volume/krill/guard/admin-token');
  return {
    ips: hosts.map(({ ip }) => ip),
    ca: readFileSync(`${place.dir}/shared/ca.pem`),
    token: token.trim(),
  };
}

/** The serial of a notification. 0 if there is none. */
export const serialOf = (notification: Buffer): number =>
  Number(/ serial="(\d+)"/.exec(notification.toString('latin1'))?.[1] ?? 0);

/** The smallest value that at least `p` percent of all values do not exceed. */
export const percentile = (values: readonly number[], p: number): number =>
  values.toSorted((a, b) => a - b)[Math.ceil((values.length * p) / 100) - 1] ?? Number.NaN;

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1000;
}

/** Restarts Krill. @returns the seconds from the start of its process to its first answer */
export async function krillsStart(lab: Lab): Promise<number> {
  const timeoutMs = 600_000;
  const starts = async (): Promise<readonly string[]> => {
    // The command fails if a node's log is missing for a moment. The other logs are there.
    const argv = ['docker', 'service', 'logs', '--raw', '--timestamps', 'krillmanager-krill'];
    const { stdout, stderr } = await lab.tryExec('h1', argv);
    // Docker sorts the lines by container, so they are sorted by time here.
    return `${stdout}\n${stderr}`
      .split('\n')
      .filter((line) => line.includes('Krill answers after'))
      .toSorted();
  };
  const before = (await starts()).at(-1) ?? '';
  await lab.exec('h1', ['krillmanager', 'restart', 'krill'], { timeoutMs });
  const all = await eventually(starts, (lines) => (lines.at(-1) ?? '') > before, timeoutMs);
  return Number(/after ([\d.]+) s/.exec(all.at(-1) ?? '')?.[1]);
}
