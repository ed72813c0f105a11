import { runCommand } from '../run.ts';

const properties = 'LoadState,ActiveState,Result,ExecMainStatus,InvocationID';

/** systemd's reason why a service does not run. Null if it runs, or is at its first start. */
export async function explainUnit(unit: string): Promise<string | null> {
  const { stdout } = await runCommand(['systemctl', 'show', `--property=${properties}`, unit]);
  const state = Object.fromEntries(stdout.split('\n').map((line) => line.split('=')));
  return describeUnit(state, await readLastStart(unit, state.InvocationID));
}

/** What systemd and the service have logged since its last start. Other users than root get nothing. */
async function readLastStart(unit: string, id = ''): Promise<string> {
  if (id === '') return '';
  const matches = [`INVOCATION_ID=${id}`, `UNIT=${unit}`, '+', `_SYSTEMD_INVOCATION_ID=${id}`];
  return runCommand(['journalctl', '--quiet', '--output=cat', '--lines=50', ...matches]).then(
    ({ stdout }) => stdout,
    () => '',
  );
}

/** @param state as `systemctl show` prints it */
export function describeUnit(
  { LoadState, ActiveState, Result, ExecMainStatus }: Readonly<Record<string, string>>,
  journal: string,
): string | null {
  if (LoadState === 'not-found') return 'its unit is not installed';
  if (LoadState === 'masked') return 'its unit is masked';
  if (LoadState !== 'loaded') return `its unit cannot be loaded (${LoadState})`;
  if (ActiveState === 'active') return null;
  if (Result === 'success') return ActiveState === 'inactive' ? 'its unit is stopped' : null;
  // systemd's own line names the status, such as 238/STATE_DIRECTORY.
  const status = /status=(\d+\/\S+)/.exec(journal)?.[1] ?? ExecMainStatus;
  const cause = /(?:Failed to set up|Failed at step|^✗ ).*/m.exec(journal)?.[0].replace('✗ ', '');
  return `its unit has failed (${Result}, status ${status})${cause === undefined ? '' : `: ${cause}`}`;
}
