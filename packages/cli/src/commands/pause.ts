import {
  durationText,
  exitCodes,
  type Ip,
  maxPauseMs,
  type Pause,
  type PauseAnswer,
  pauseAnswerSchema,
  timeText,
  UserError,
  usageError,
} from '@krillmanager/core';
import { loadSettings } from '@krillmanager/host';
import { askAgentFor, type NodeAnswer } from '../events/ask-nodes.ts';
import { parseDurationMs } from '../parse-time.ts';
import type { Context } from '../run/context.ts';

export async function pauseCommand(context: Context): Promise<number> {
  const { for: duration = '2h' } = context.options;
  const durationMs = parseDurationMs(duration);
  if (!(durationMs > 0 && durationMs <= maxPauseMs))
    throw usageError(
      `--for=${duration} is not a duration of up to ${durationText(maxPauseMs)}`,
      'write it as 30m, 2h or 1d',
    );
  context.machine.requireRoot('krillmanager pause');
  return sendOrder(context, durationMs);
}

export async function resumeCommand(context: Context): Promise<number> {
  context.machine.requireRoot('krillmanager resume');
  return sendOrder(context, null);
}

/**
 * Sends a pause or resume order to all agents. This needs neither the volume nor a lock. One agent is
 * enough, because agents pass the order on.
 * @returns 1 if a node will not follow it
 */
async function sendOrder({ machine, log, print }: Context, durationMs: number | null) {
  const settings = await loadSettings(machine.local);
  const nodes: readonly (Ip | null)[] = machine.role === 'mirror' ? [null] : settings.nodes;
  const askAll = (path: string) =>
    Promise.all(
      nodes.map(async (node) => ({
        node,
        reply: await askAgentFor(machine, node, path, pauseAnswerSchema),
      })),
    );
  const versions = (await askAll('/pause')).map(({ reply }) => reply.answer?.pause?.version ?? 0);
  const atMs = machine.clock.now();
  const untilMs = durationMs === null ? null : atMs + durationMs;
  const order = {
    version: Math.max(atMs, ...versions) + 1, // The order with the highest version wins.
    atMs,
    untilMs,
    login: await machine.login(),
  };
  const answers = await askAll(`/pause?${new URLSearchParams({ order: JSON.stringify(order) })}`);
  if (answers.every(({ reply }) => reply.answer === null))
    throw new UserError('no agent has taken the order: they do not answer', {
      hint: 'see "systemctl status krillmanager-agent"',
    });
  const results = answers.map(({ node, reply }) => ({ node, ...resultOf(reply, order) }));
  for (const { node, problem } of results)
    if (problem) log(`! ${node ?? 'this server'}: ${problem}`);
  const ok = results.every(({ state, problem }) => problem === null || state === 'unreachable');
  const nodeCountText = `on ${results.filter(({ problem }) => problem === null).length} of ${nodes.length} nodes`;
  const text =
    untilMs === null
      ? `Automatic actions are resumed ${nodeCountText}.\n`
      : `Automatic actions are paused ${nodeCountText}, until ${timeText(untilMs)}.\nFailover, a present shut-out, a hold's deadlines and renewals go on.\n`;
  print({ ok, pausedUntil: untilMs && new Date(untilMs).toISOString(), nodes: results }, text);
  return ok ? exitCodes.ok : exitCodes.failed;
}

function resultOf(reply: NodeAnswer<PauseAnswer>, { version, untilMs }: Pause) {
  if (reply.answer === null) {
    const problem = `${reply.problem}. It learns of this when it reaches another node`;
    return { state: 'unreachable', problem };
  }
  const { isOn, pause } = reply.answer;
  const state = isOn ? 'paused' : 'active';
  if (pause?.version !== version)
    return { state, problem: 'it has a newer order: run this command again' };
  const isFollowed = isOn || untilMs === null;
  return {
    state,
    problem: isFollowed ? null : 'by its clock, the pause does not apply now: see "timedatectl"',
  };
}
