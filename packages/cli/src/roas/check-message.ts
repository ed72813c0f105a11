import { rethrowAs } from '@krillmanager/core';
import { maxAnnotationLength } from '@krillmanager/krill-api';
import { withNewAttempts } from '@krillmanager/roas/plan-again';
import type { ApplyTarget } from '@krillmanager/roas/ports';
import type { BusyContext } from './context.ts';

export const keepsMessages = (
  context: BusyContext,
  { api, remedies }: ApplyTarget,
): Promise<boolean> =>
  withNewAttempts(api.keepsAnnotations, context).catch(
    rethrowAs('cannot ask Krill whether it keeps a message', remedies.silentKrill),
  );

/** @returns the message as Krill will store it */
export function shortenMessage(message: string, log: (line: string) => void): string {
  const characters = [...message.trim().replaceAll(/\s+/g, ' ')];
  if (characters.length === 0) log('! the message is empty, so none is recorded');
  if (characters.length <= maxAnnotationLength) return characters.join('');
  log(`! the message has more than ${maxAnnotationLength} characters, so its middle is left out`);
  // A commit's message has its ticket in the subject, or in a trailer.
  const half = maxAnnotationLength / 2;
  return [...characters.slice(0, half - 1), '…', ...characters.slice(-half)].join('');
}
