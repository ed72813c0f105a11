import { rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { runProgram } from '@krillmanager/testkit/run-program';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { Publishing } from '../clients/publisher.ts';
import { stateOfTree } from '../clients/tree-state.ts';
import { MixedClient, type MixedResult } from './mixed-client.ts';

export interface MixedRun {
  readonly ips: readonly string[];
  readonly ca: Buffer;
  readonly token: string;
  readonly rounds: number;
  /** Called after a quarter of the rounds. */
  readonly inTheMiddle?: () => Promise<unknown>;
  /** The nodes for rsync. They are reachable all the time. */
  readonly rsyncIps: readonly string[];
}

export interface MixedOutcome extends MixedResult {
  readonly seconds: number;
  readonly published: number;
  /** The number of complete rsync trees fetched. */
  readonly trees: number;
}

const everyMs = 1000;
const forgetEvery = 10;
const treeEveryMs = 4000;
/** Longer than any node waits for another. */
const barrierMs = 20_000;
/** The minimum duration. Otherwise a few rounds would end before Krill publishes a serial. */
const minMs = 20_000;

/**
 * Krill publishes one serial per second. Meanwhile clients use the nodes at random, over RRDP and
 * rsync.
 */
export async function mixNodes(run: MixedRun): Promise<MixedOutcome> {
  const { ips, ca, token, rounds } = run;
  const began = performance.now();
  const [client, follower] = [new MixedClient(ips, ca), new MixedClient(ips, ca)];
  const trees: Trees = { fetched: [], failures: [] };
  const over = new AbortController();
  await follower.round();
  // The first tree may have an older serial than the follower's first one, because it changes every
  // 30 s at most.
  for (const ip of run.rsyncIps) follower.states.set(await rsyncState(ip), 0);
  const publisher = new Publishing({ ips, ca, token }, everyMs);
  const following = follow(follower, over.signal);
  const fetching = fetchTrees(run.rsyncIps, trees, over.signal);
  for (let round = 0; round < rounds; round += 1) {
    if (round === Math.floor(rounds / 4)) await run.inTheMiddle?.();
    if (round % forgetEvery === 0) client.forget();
    await client.round();
    const early = minMs * ((round + 1) / rounds) - (performance.now() - began);
    if (early > 0) await pause(early);
  }
  await publisher.stop();
  await allKnown(trees, follower);
  over.abort();
  await Promise.all([following, fetching]);
  for (const { ip, state } of trees.fetched)
    if (!follower.states.has(state)) trees.failures.push(`half a tree on ${ip}`);
  const result = client.result();
  const failures = [...result.failures, ...follower.result().failures, ...trees.failures];
  for (const each of [client, follower]) each.close();
  const seconds = Math.round((performance.now() - began) / 1000);
  return {
    ...result,
    failures,
    seconds,
    published: publisher.published,
    trees: trees.fetched.length,
  };
}

/** Records the state of every serial, so that each tree can be matched with one. */
async function follow(follower: MixedClient, over: AbortSignal): Promise<void> {
  while (!over.aborted) {
    await follower.round();
    await pause(200);
  }
}

/** The states of the trees fetched by rsync, each with its node. */
interface Trees {
  readonly fetched: { readonly ip: string; readonly state: string }[];
  readonly failures: string[];
}

async function fetchTrees(ips: readonly string[], trees: Trees, over: AbortSignal): Promise<void> {
  for (let turn = 0; !over.aborted; turn += 1) {
    const ip = ips[turn % ips.length] ?? '';
    const state = await rsyncState(ip).catch((error: unknown) => {
      trees.failures.push(String(error));
      return undefined;
    });
    if (state !== undefined) trees.fetched.push({ ip, state });
    await pause(treeEveryMs);
  }
}

/** A node has a tree before its notification, which waits for the other nodes. */
async function allKnown({ fetched }: Trees, { states }: MixedClient): Promise<void> {
  const deadline = Date.now() + barrierMs;
  while (!fetched.every(({ state }) => states.has(state)) && Date.now() < deadline)
    await pause(200);
}

async function rsyncState(ip: string): Promise<string> {
  const dir = temporaryDirectory();
  try {
    const argv = ['-rt', '--contimeout=5', '--timeout=20', `rsync://${ip}/repo/`, `${dir}/`];
    const { code, stderr } = await runProgram('rsync', argv, {
      env: process.env,
      timeoutMs: 60_000,
    });
    if (code !== 0) throw new Error(`rsync from ${ip} ended with ${code}: ${stderr}`);
    return stateOfTree(dir);
  } finally {
    rmSync(dir, { recursive: true });
  }
}
