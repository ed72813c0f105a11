import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes, UserError } from '@krillmanager/core';
import { MissingProgramError, startProgram } from '@krillmanager/host';
import { type CliOutput, type Element, errnos, parseCliOutput } from './parse-answers.ts';
import { busyJitterMs, busyPauseMs, busyTimeoutMs, killMarginMs } from './policy.ts';

/** Runs a command line, program first. Returns its output and its exit code. */
export type RunGluster = (
  argv: readonly string[],
  limits: { readonly timeoutMs: number },
) => Promise<{ readonly stdout: string; readonly exitCode: number }>;

/** Runs this machine's gluster. */
export const runGluster: RunGluster = async ([program = '', ...argv], { timeoutMs }) => {
  const { stdout, exitCode, code } = await startProgram([program, ...argv], {
    stdin: 'ignore',
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    // "heal info" starts another program, which would outlive gluster and delay us.
    killDescendants: true,
    // So both are killed when this process exits.
    detached: false,
  });
  if (code === 'ENOENT') throw new MissingProgramError(program);
  return { stdout, exitCode: exitCode ?? -1 };
};

interface GlusterRequest {
  /** The beginning of an error message, e.g. "creating the volume". */
  readonly what: string;
  readonly argv: readonly string[];
  readonly seconds: number;
  /** How long to wait for other transactions, in milliseconds. */
  readonly busyMs?: number;
  /** Error numbers that count as an answer, not as a failure. */
  readonly accept?: readonly number[];
}

/**
 * Asks glusterd. Retries while another transaction runs or a peer is behind.
 * @throws UserError with gluster's message; returns null for an accepted error number.
 */
export async function askGluster(
  run: RunGluster,
  request: GlusterRequest,
): Promise<Element | null> {
  const beganMs = performance.now();
  for (;;) {
    const output = await askOnce(run, request);
    if (output.opRet === 0) return output.body;
    if (request.accept?.includes(output.opErrno)) return null;
    if (performance.now() - beganMs > retryTimeoutMs(output, request))
      throw refusal(request, output);
    await sleep(busyPauseMs + Math.random() * busyJitterMs);
  }
}

/**
 * This server's glusterd has accepted the command, and a peer refuses it before anything is changed.
 * The reason depends on what that peer has missed.
 */
const peerBehindPattern = /^(Locking|Staging|Pre Validation) failed on (?!localhost|local node)/;
/** Only a brick's own server checks this, so it says nothing about what that server has missed. */
const brickInUsePattern = /Source brick must be stopped|contained by an existing brick/;

/** How long to retry, in milliseconds from the first attempt; -1 for no retry. */
function retryTimeoutMs(output: CliOutput, { busyMs = busyTimeoutMs }: GlusterRequest): number {
  if (output.opErrno === errnos.busy) return busyMs;
  if (brickInUsePattern.test(output.opErrstr)) return -1;
  // A peer that has just joined or restarted is connected before it knows the pool and the volume.
  return peerBehindPattern.test(output.opErrstr) ? busyTimeoutMs : -1;
}

/** In script mode gluster asks no questions. `--timeout` is gluster's own deadline. */
export const runXml = (run: RunGluster, argv: readonly string[], seconds: number) =>
  run(['gluster', '--mode=script', '--xml', `--timeout=${seconds}`, ...argv], {
    timeoutMs: seconds * 1000 + killMarginMs,
  });

async function askOnce(
  run: RunGluster,
  { what, argv, seconds }: GlusterRequest,
): Promise<CliOutput> {
  const { stdout, exitCode } = await runXml(run, argv, seconds);
  const output = parseCliOutput(stdout);
  if (output) return output;
  throw new UserError(`${what}: gluster has exited without an answer (exit ${exitCode})`, {
    hint: 'see "systemctl status glusterd" here, and whether each peer can be reached',
    cause: stdout,
    exitCode: exitCodes.notConverged,
  });
}

const hints: Readonly<Record<number, string>> = {
  [errnos.busy]: 'another gluster command is running; run this command again',
  [errnos.unreachable]: 'check that glusterd runs there and that port 24007 is open to this server',
};

const refusal = ({ what }: GlusterRequest, { opErrno, opErrstr }: CliOutput): UserError => {
  const hint = hints[opErrno];
  return new UserError(`${what}: gluster says "${opErrstr}"`, {
    ...(hint && { hint }),
    cause: { opErrno },
  });
};
