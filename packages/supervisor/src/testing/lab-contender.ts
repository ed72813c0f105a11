import { TwoLocks } from '@krillmanager/krill-locks/two-locks';

/** Tries to get the locks without a pause for this many milliseconds: A B MS. Prints the result. */
const [a = '', b = '', ms = '0'] = process.argv.slice(2);
const until = AbortSignal.timeout(Number(ms));
const came = { attempts: 0, had: 0 };
while (!until.aborted) {
  const outcome = await TwoLocks.tryAcquire([a, b], until);
  came.attempts += 1;
  if (!outcome.held) continue;
  came.had += 1;
  await outcome.release();
}
process.stdout.write(`${JSON.stringify(came)}\n`);
