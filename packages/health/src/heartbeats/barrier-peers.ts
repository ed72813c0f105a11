/**
 * At the barrier, each node's krillsync waits until all live nodes have a new serial. A node shows that it takes part
 * by a marker file on the volume. This file tells krillsync which nodes do, so that they need not keep rewriting their
 * markers (docs/adr/0022). In doubt a node is left out: krillsync then checks that node through the volume.
 */
import { renameSync, utimesSync, writeFileSync } from 'node:fs';
import { heartbeatTimeoutMs, type SeenByHeartbeats } from '@krillmanager/tasks';

/** krillsync reports every 10 s. */
const reportValidMs = 15_000;
/** krillsync ignores a list that is 3 s old. */
const renewEveryMs = 1000;

/** The name of this node's marker, by krillsync's health.json; undefined unless it is at the barrier. */
export function barrierNameIn(health: Readonly<Record<string, unknown>>, nowMs: number) {
  const { name } = Object(health['barrier']);
  const isCurrent = Math.abs(nowMs - Date.parse(String(health['at']))) <= reportValidMs;
  return isCurrent && health['ok'] === true && typeof name === 'string' ? name : undefined;
}

/** @param names what each node last reported as its {@link barrierNameIn}, by address */
export const barrierPeers = (
  { nodes }: Pick<SeenByHeartbeats, 'nodes'>,
  names: Readonly<Record<string, string | undefined>>,
): readonly string[] =>
  Object.entries(nodes).flatMap(([ip, node]) =>
    node?.volume && node.seenMs <= heartbeatTimeoutMs ? (names[ip] ?? []) : [],
  );

/**
 * Renews the list on its own timer, because the agent's loop waits for Docker and the volume.
 * @param file on a tmpfs, so that no write waits for a disk
 * @returns a function that stops it
 */
export function keepPeerList(
  file: string,
  peers: () => readonly string[],
  warn: (line: string) => void,
) {
  let writtenText: string | null = null;
  let hasFailed = false;
  const timer = setInterval(() => {
    const text = [...peers(), ''].join('\n');
    try {
      if (text === writtenText) return utimesSync(file, new Date(), new Date());
      writeFileSync(`${file}.new`, text, { mode: 0o644 });
      renameSync(`${file}.new`, file);
      writtenText = text;
      hasFailed = false;
    } catch (error) {
      if (!hasFailed)
        warn(`cannot renew ${file}, so krillsync writes to the volume every second: ${error}`);
      writtenText = null;
      hasFailed = true;
    }
  }, renewEveryMs);
  return (): void => clearInterval(timer);
}
