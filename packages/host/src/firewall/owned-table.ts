/*
 * A table of nftables that `flush ruleset` does not remove. The kernel lets only the process that made
 * a table with the flag "owner" change it, and removes it when that process exits. So an idle `nft`
 * process is kept running as its owner.
 */
import { once } from 'node:events';
import { type Argv, describeExit, startProgram } from '../programs/start-program.ts';

const timeoutMs = 10_000;

/**
 * Calls must not overlap. The table is absent for a moment while its content changes.
 * @param name with its family
 */
export function ownedTable(name: string, nft: Argv = ['nft']) {
  let holder: Awaited<ReturnType<typeof hold>> | null = null;

  async function hold(content: string) {
    // nft would write a history to its home.
    const running = startProgram([...nft, '--interactive'], { env: { HOME: '/nonexistent' } });
    const end = async (): Promise<void> => {
      running.kill('SIGKILL');
      await running;
    };
    let hasExited = false;
    const exit = running.then((result) => {
      hasExited = true;
      return result.stderr || describeExit(result);
    });
    // Each line is one transaction. Only a table that was made is listed.
    const definition = `table ${name} { flags owner; ${content.replaceAll('\n', '; ')}; }`;
    running.stdin.write(`${definition}\nlist table ${name}\n`);
    const signal = AbortSignal.timeout(timeoutMs);
    const failure = await Promise.race([
      once(running.stdout, 'data', { signal }).then(() => null),
      once(running.stderr, 'data', { signal }).then(String),
      exit,
    ]).catch(() => `no answer within ${timeoutMs / 1000} s`);
    if (failure === null) return { content, end, hasExited: () => hasExited };
    await end();
    throw new Error(`nft does not make the table ${name}: ${failure.split('\n')[0]}`);
  }

  /**
   * Also replaces a holder that has died.
   * @param content its sets and chains; null removes the table
   */
  return async (content: string | null): Promise<void> => {
    if (holder?.content === content && !holder.hasExited()) return;
    await holder?.end();
    holder = null;
    if (content !== null) holder = await hold(content);
  };
}
