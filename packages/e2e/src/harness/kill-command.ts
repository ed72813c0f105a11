import type { Lab, LabHost } from '@krillmanager/testkit/lab';

/** A moment in the run of a command: it has printed `said`, a pattern of grep, `seconds` ago. */
interface Moment {
  readonly said: string;
  readonly seconds?: number;
}

/** The start of a step. The command needs `--json`. */
export const inStep = (kind: string): Moment => ({ said: `"started".*"${kind}"` });

/** Runs a command, and kills it with SIGKILL in its middle. It fails if the command ends earlier. */
export async function killCommand(
  lab: Lab,
  host: LabHost,
  argv: readonly string[],
  { said, seconds = 0 }: Moment,
): Promise<void> {
  const script = `: >/root/said
    trap 'tail /root/said >&2' EXIT
    ${argv.join(' ')} >>/root/said 2>&1 & command=$!
    until grep -q '${said}' /root/said; do kill -0 $command; sleep 0.05; done
    sleep ${seconds}
    kill -KILL $command`;
  await lab.sh(host, script, { timeoutMs: 5 * 60_000 });
}
