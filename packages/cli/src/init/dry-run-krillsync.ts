import { messageOf, minuteMs } from '@krillmanager/core';
import { ourselves, runCommand } from '@krillmanager/host';

/** As docs/krillsync.md lists them. */
type Reason = 'certificate-untrusted' | 'certificate-name' | 'notification-invalid';

/** Lets krillsync read an origin, and change nothing. @param words its arguments */
export async function dryRunKrillsync(
  words: readonly string[],
): Promise<{ error?: string; reason?: Reason; modules?: unknown }> {
  // Without a state, the answer depends on the origins alone. A dry run makes no directory.
  const argv = ourselves('krillsync', ...words, '--dry-run', '--json', '--state-dir=/nonexistent');
  // The container has no proxy variables either. A large snapshot may take minutes.
  const options = { accept: [1], isolated: true, timeoutMs: 15 * minuteMs };
  return runCommand(argv, options)
    .then(({ stdout }) => JSON.parse(stdout))
    .catch((error: unknown) => ({ error: messageOf(error) }));
}
