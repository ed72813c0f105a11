import { mkdirSync } from 'node:fs';
import { collectFacts, httpAgents, type Machine, openMachine } from '@krillmanager/agent';
import {
  type CommandScope,
  converge,
  type Desired,
  describe,
  destructiveSteps,
  execute,
  NodeErrors,
  type Observed,
  observe,
  type Plan,
  type Ports,
  paths,
  questionsOf,
  requireReadable,
  type Step,
  type StepEvent,
  UserError,
} from '@krillmanager/core';
import { requireRoot } from '@krillmanager/host';
import { pino } from 'pino';
import { confirm } from '../confirm.ts';
import type { Options } from '../given-options.ts';
import { fitItem } from '../render/fit-terminal.ts';
import { progressView } from '../render/progress.ts';
import { say } from '../render/write-text.ts';
import { awaitLeader } from './await-leader.ts';
import { takeLock } from './take-lock.ts';

export interface ClusterCommand {
  readonly name: string;
  /** The part of the desired cluster to apply. */
  readonly scope: CommandScope;
  readonly desired: (machine: Machine) => Promise<Desired>;
  /** Waits for what the plan needs. */
  readonly before?: (desired: Desired, ports: Ports, look: Look) => Promise<void>;
  /** Fields that --dry-run --json prints beside the plan. */
  readonly foreseen?: object;
  /** Asks whether to go on with the plan that was printed. */
  readonly accept?: () => Promise<void>;
  /** Destructive steps to which the operator has agreed before. */
  readonly isAgreed?: (step: Step) => boolean;
  readonly finish: (desired: Desired, steps: number, ports: Ports) => Promise<void> | void;
}

type Look = () => Promise<Observed>;

/**
 * Observes, plans, prints, executes and observes again. The second plan must be empty. With
 * --dry-run it only prints the plan.
 * @throws NodeErrors with all findings if the servers are not ready
 */
export async function changeCluster(command: ClusterCommand, options: Options): Promise<number> {
  requireRoot(`krillmanager ${command.name}`);
  const { scope } = command;
  const { json = false } = options;
  const machine = requireReadable(openMachine());
  const ports: Ports = { ...machine, agents: httpAgents() };
  // Wrong usage is reported without taking the lock.
  const foreseen = await command.desired(machine);
  for (const warning of foreseen.certificate?.warnings ?? []) say(`! ${warning}`);
  if (options.dryRun) {
    const observed = await lookAt(foreseen, machine, ports, scope);
    refuse(scope.check(observed, foreseen));
    printPlan({ ...scope.plan(observed, foreseen), ...command.foreseen }, json);
    return 0;
  }
  const lock = await takeLock(`krillmanager ${command.name}`, machine);
  try {
    // Asked again under the lock, because another command may have changed the cluster before.
    const desired = await command.desired(machine);
    const look = (): Promise<Observed> => lookAt(desired, machine, ports, scope);
    await command.before?.(desired, ports, look);
    const { done, left } = await converge({
      ...{ scope, desired, look },
      check: (observed) => refuse(scope.check(observed, desired)),
      run: async (plan) => {
        if (!json) printPlan(plan, false, process.stderr);
        await command.accept?.();
        const open = plan.steps.filter((step) => !command.isAgreed?.(step));
        await requireConsent({ ...plan, steps: open }, options);
        const locked = { ports: { ...ports, mount: lock.mount }, ready: () => lock.renew() };
        await run(plan, { desired, ...locked }, json);
      },
    });
    requireEmpty(left);
    await command.finish(desired, done, ports);
    return 0;
  } finally {
    await lock.release();
  }
}

const silentMs = 2000;

/** Observes the whole cluster. Prints a notice if that takes long, e.g. if a server is down. */
async function lookAt(
  desired: Desired,
  machine: Machine,
  ports: Ports,
  { lost }: CommandScope,
): Promise<Observed> {
  const { self, nodes, settings, joinSecret } = desired;
  const notice = setTimeout(() => {
    if (process.stderr.isTTY) say('looking at the servers …');
  }, silentMs);
  try {
    await awaitLeader(machine, say);
    return await observe({
      ...{ ports, self, nodes, ...(joinSecret && { joinSecret }), ...(lost && { lost }) },
      ownFacts: () => collectFacts(machine, settings.release),
    });
  } finally {
    clearTimeout(notice);
  }
}

export function refuse(findings: readonly UserError[]): void {
  if (findings.length === 0) return;
  const asked = findings.some(({ exitCode }) => exitCode === 2);
  const why = asked ? 'the cluster cannot take this configuration' : 'the servers are not ready';
  throw new NodeErrors(`${why}; nothing was changed`, findings);
}

type Execution = Parameters<typeof execute>[1];

/**
 * Writes events to a log, and to standard error for people. Programs get them on standard output,
 * one JSON object per line.
 */
async function run(
  plan: Plan,
  execution: Pick<Execution, 'ports' | 'desired' | 'ready'>,
  json: boolean,
): Promise<void> {
  const file = newLog();
  const log = pino({ base: null }, pino.destination({ dest: file, sync: true, mode: 0o640 }));
  const view = json ? null : progressView(process.stderr);
  const emit = (event: StepEvent): void => {
    log[event.event === 'failed' ? 'error' : 'info'](event);
    if (view === null) process.stdout.write(`${JSON.stringify(event)}\n`);
    else view.show(event);
  };
  const interrupt = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => interrupt.abort());
  try {
    const interrupted = (): boolean => interrupt.signal.aborted;
    await execute(plan, { ...execution, emit, interrupted }).finally(() => view?.end());
  } catch (error) {
    say(`  details: ${file}`);
    throw error;
  }
}

/** One file per run, e.g. init-20261121-153012.jsonl. Plans and events contain no secrets. */
function newLog(): string {
  mkdirSync(paths.logs, { recursive: true, mode: 0o750 });
  const stamp = new Date().toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 15);
  return `${paths.logs}/init-${stamp}.jsonl`;
}

/** @throws UserError (exit 5) if steps are left, after it has printed them */
export function requireEmpty(left: Plan): void {
  if (left.steps.length === 0) return;
  printPlan(left, false, process.stderr);
  throw new UserError(`${left.steps.length} steps are still needed after all steps were done`, {
    hint: 'run the same command again; if they stay, see "krillmanager status"',
    exitCode: 5,
  });
}

/**
 * Shows what a plan removes and asks for a confirmation.
 * @throws UserError (exit 3) if it is not confirmed, or if it cannot ask and --yes is missing
 */
export async function requireConsent(plan: Plan, options: Options): Promise<void> {
  const severe = destructiveSteps(plan.steps);
  if (severe.length === 0) return;
  const questions = questionsOf(severe);
  const act = {
    what: questions.map(({ title }) => title).join('; '),
    lost: severe.map(describe),
    word: questions.map(({ word }) => word).join(', '),
  };
  await confirm(act, options);
}

function printPlan(plan: Plan, json: boolean, output: NodeJS.WriteStream = process.stdout): void {
  if (json) output.write(`${JSON.stringify(plan)}\n`);
  else if (plan.steps.length === 0) output.write('nothing to do\n');
  else {
    const lines = plan.steps.map((step, at) => fitItem(`${at + 1}. `, describe(step), output));
    output.write(lines.map((line) => `${line}\n`).join(''));
  }
}
