import { exitCodes, UserError } from '@krillmanager/core';
import type { Context } from './context.ts';

const seconds = 10;

/**
 * Gives a person at a terminal the time to cancel. It asks nothing, so a script with a terminal
 * still works.
 * @throws UserError (exit 3) at Ctrl-C
 */
export async function countDown({ machine, options, log }: Context, warning: string) {
  const { stderr, clock } = machine;
  if (options.yes || !stderr.isTTY) return;
  let isInterrupted = false;
  const stopListening = machine.onInterrupt(() => {
    isInterrupted = true;
  });
  log(`! ${warning}`);
  stderr.write('Press Ctrl-C to cancel. --yes skips this wait:');
  for (let left = seconds; left > 0 && !isInterrupted; left -= 1) {
    stderr.write(` ${left}`);
    await clock.sleep(1000);
  }
  stopListening();
  stderr.write('\n');
  if (!isInterrupted) return;
  throw new UserError('cancelled', {
    hint: 'nothing was changed',
    exitCode: exitCodes.notConfirmed,
  });
}
